package dev.kvserver.spring.boot.server.internal.automode;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;

/**
 * Monitors the server of another instance, and starts a server at the same address when
 * it stops. The new server has a context of its own. Clients of this application continue
 * to use the address, and so the new server.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the task ends with the thread
public final class StandbyServer {

	/** The property that is set to the URL of the server of the other instance. */
	public static final String URL_PROPERTY = SharedStoreCheck.JOINED_PROPERTY;

	private static final Log logger = LogFactory.getLog(StandbyServer.class);

	private static final String CONTEXT_ID = "kv-standby";

	private static final int INTERVAL_MILLIS = 500;

	/** Failed checks before a new server is started, which leaves time for a restart. */
	private static final int FAILURES_MAX = 6;

	private final ConfigurableApplicationContext application;

	private final String url;

	private final Class<?>[] configurations;

	private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor((task) -> {
		Thread thread = new Thread(task, "kv-standby");
		// Keeps the JVM alive, as a server does.
		thread.setDaemon(false);
		return thread;
	});

	/** Number of failed checks in a row. Only accessed by the thread. */
	private int failures;

	/** Written by the thread, read after it has ended. */
	private @Nullable ConfigurableApplicationContext opened;

	/**
	 * Starts to monitor the server.
	 * @param application the context of this application
	 * @param url the URL of the server
	 * @param configurations the classes that configure a new server
	 */
	public StandbyServer(ConfigurableApplicationContext application, String url, Class<?>... configurations) {
		this.application = application;
		this.url = url;
		this.configurations = configurations;
		this.thread.scheduleWithFixedDelay(this::check, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
	}

	/** Returns the context with the interceptors and services for a context's server. */
	public static ApplicationContext application(ApplicationContext context) {
		ApplicationContext parent = context.getParent();
		return (parent != null && CONTEXT_ID.equals(context.getId())) ? parent : context;
	}

	private void check() {
		if (this.opened != null) {
			return;
		}
		this.failures = ServerProbe.isRunning(this.url) ? 0 : this.failures + 1;
		// Another instance may be starting a server.
		if (this.failures < FAILURES_MAX || !PortLock.tryAcquire(this.url)) {
			return;
		}
		try {
			this.opened = open();
			logger.info("The KV server at " + this.url + " has stopped. This application has started a new one");
		}
		catch (RuntimeException ex) {
			this.failures = 0;
			PortLock.release(this.url);
			logger.warn("The KV server at " + this.url + " has stopped, and this application cannot start a new one: "
					+ ex.getMessage());
		}
	}

	private ConfigurableApplicationContext open() {
		ConfigurableEnvironment environment = new StandardEnvironment();
		environment.getPropertySources().forEach((own) -> environment.getPropertySources().remove(own.getName()));
		this.application.getEnvironment()
			.getPropertySources()
			.stream()
			.filter((source) -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
			.forEach(environment.getPropertySources()::addLast);
		environment.getPropertySources()
			.addFirst(new MapPropertySource("kvStandby", Map.of("kv.server.mode", "standalone")));
		ConfigurationPropertySources.attach(environment);
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		context.setId(CONTEXT_ID);
		context.setEnvironment(environment);
		context.setParent(this.application);
		context.register(this.configurations);
		context.refresh();
		return context;
	}

	/**
	 * Waits for the thread, which may be starting a server, and closes that server, also
	 * if the calling thread is interrupted.
	 */
	public void close() {
		if (this.thread.isShutdown()) {
			return;
		}
		CompletableFuture.runAsync(this.thread::shutdown, this.thread)
			.completeOnTimeout(null, 1, TimeUnit.MINUTES)
			.join();
		if (this.opened != null) {
			this.opened.close();
			PortLock.release(this.url);
		}
	}

}
