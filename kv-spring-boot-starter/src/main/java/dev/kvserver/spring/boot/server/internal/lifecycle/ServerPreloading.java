package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.ServerMode;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.util.StringUtils;

/**
 * Loads the classes of the embedded server in the background while the application
 * context is prepared. Only done once per JVM.
 */
final class ServerPreloading implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {

	private static final Log logger = LogFactory.getLog(ServerPreloading.class);

	private static final AtomicReference<@Nullable Thread> THREAD = new AtomicReference<>();

	@Override
	public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
		ConfigurableEnvironment environment = event.getEnvironment();
		Binder binder = Binder.get(environment);
		if (NativeDetector.inNativeImage() || Runtime.getRuntime().availableProcessors() == 1 || isTest(environment)
				|| !ServerMode.of(environment).hasServer()
				|| !KvBindHandler.bind(binder, "kv.server.listen.enabled", Boolean.class).orElseGet(() -> true)) {
			return;
		}
		boolean durable = StringUtils
			.hasText(binder.bind("kv.server.store.data-dir", String.class).orElseGet(() -> ""));
		Thread thread = DaemonThreads.create("kv-preload", () -> preload(durable));
		if (THREAD.compareAndSet(null, thread)) {
			thread.start();
		}
	}

	/**
	 * Preloading listens on a port for a moment, but a test only disables the port after
	 * this event. The compiler inlines the constant, so this runs without spring-test.
	 */
	private static boolean isTest(ConfigurableEnvironment environment) {
		return environment.getPropertySources()
			.contains(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME);
	}

	/** Ignores failures, since the server reports them when it starts. */
	private static void preload(boolean durable) {
		try {
			ServerInternals.preload(durable);
			logger.debug("Loaded the classes of the server");
		}
		catch (RuntimeException | LinkageError ex) {
			logger.debug("Could not load the classes of the server: " + ex);
		}
	}

	/**
	 * Waits until the classes are loaded, if they are being loaded. If two threads
	 * initialized the same classes in a different order, they could deadlock.
	 */
	static void await() {
		Thread thread = THREAD.get();
		try {
			if (thread != null) {
				thread.join();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
