package dev.kvserver.spring.boot.server.internal.automode;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

import dev.kvserver.spring.boot.server.internal.options.InitialMembers;
import dev.kvserver.spring.boot.server.internal.options.PodDefaults;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;

/**
 * Implements {@code kv.server.mode=auto}: uses the server at the configured address if
 * there is one, and starts one in this application otherwise. This is decided once per
 * start, so that all conditions see the same result, and after other initializers, which
 * can change the address.
 */
public final class AutoMode implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {

	/** Time to wait for a server that another instance is starting. */
	private static final long WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private static final Log logger = LogFactory.getLog(AutoMode.class);

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		ConfigurableEnvironment environment = context.getEnvironment();
		if (!"auto".equalsIgnoreCase(environment.getProperty("kv.server.mode"))
				|| "false".equalsIgnoreCase(environment.getProperty("kv.server.enabled"))) {
			return;
		}
		Binder binder = Binder.get(environment);
		PodDefaults pod = PodDefaults.current();
		String url = find(binder, pod);
		if (url != null) {
			logger.info("Using the existing KV server at " + url);
			environment.getPropertySources()
				.addFirst(new MapPropertySource("kvServerFound", Map.of("kv.server.mode", "external",
						"kv.client.endpoints", url, StandbyServer.URL_PROPERTY, url)));
			return;
		}
		String own = address(binder, pod);
		if (own != null && context.getBeanFactory() instanceof DefaultSingletonBeanRegistry beans) {
			beans.registerDisposableBean("kvPortLock", () -> PortLock.release(own));
		}
	}

	/**
	 * Returns the URL of an existing server, or {@code null} if this application has to
	 * start one.
	 */
	public static @Nullable String find(Binder binder, PodDefaults pod) {
		String url = address(binder, pod);
		return (url != null && exists(url)) ? url : null;
	}

	/** Returns the URL that instances share, or {@code null} if there is none. */
	private static @Nullable String address(Binder binder, PodDefaults pod) {
		KvServerProperties properties = binder.bindOrCreate("kv.server", KvServerProperties.class);
		KvClusterProperties cluster = binder.bindOrCreate("kv.cluster", KvClusterProperties.class);
		pod.locate(properties.getStore(), cluster);
		// Each member of a cluster has its own server.
		return new InitialMembers(cluster).hasOthers() ? null : properties.getListen().localUrl(properties.getTls());
	}

	/** Whether there is a server. Waits for one that another instance is starting. */
	private static boolean exists(String url) {
		long begin = System.nanoTime();
		while (System.nanoTime() - begin < WAIT_NANOS) {
			if (ServerProbe.isRunning(url)) {
				return true;
			}
			if (PortLock.tryAcquire(url)) {
				return ServerProbe.isRunning(url);
			}
			LockSupport.parkNanos(PAUSE_NANOS);
		}
		return false;
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

}
