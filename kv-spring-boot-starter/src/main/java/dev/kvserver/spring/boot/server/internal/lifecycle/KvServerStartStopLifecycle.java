package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Opens the port before the first bean of the application is created, and closes it after
 * the last bean has stopped. The application's handlers and services may need the port
 * themselves, so they are added later, when the beans start. A context that is stopped
 * and restarted keeps the same port and the same data. An open port keeps the JVM alive.
 */
public final class KvServerStartStopLifecycle extends PhasedLifecycle implements DisposableBean {

	/** The port closes after nearly all other beans have stopped. */
	private static final int PHASE = Integer.MIN_VALUE + 1024;

	private static final String PORTS = "server.ports";

	private final KvServer server;

	private final ApplicationContext context;

	private final Runnable report;

	private final Supplier<KvServerExtensions> extensions;

	private boolean open;

	/**
	 * Creates the lifecycle with a closed port.
	 * @param server the server
	 * @param extensions provides everything that is added to the port. It is called when
	 * the beans start
	 * @param context the context in whose environment the port number is published
	 * @param report logs where the server listens
	 */
	public KvServerStartStopLifecycle(KvServer server, Supplier<KvServerExtensions> extensions,
			ApplicationContext context, Runnable report) {
		super(PHASE);
		this.server = server;
		this.extensions = extensions;
		this.context = context;
		this.report = report;
	}

	/**
	 * Opens the port for etcd's services.
	 * @param first the extensions that are available from the beginning
	 * @throws MembershipException if this member had to leave its cluster during the
	 * configuration import, when its log messages were not visible yet
	 */
	public void open(KvServerExtensions first) {
		ServerInternals.of(this.server).requireMember();
		this.server.listen(first);
		this.open = true;
		if (!this.server.addresses().isEmpty()) {
			publishPort();
		}
		this.report.run();
	}

	/**
	 * Sets {@code local.kv.server.port} in the environment of the context and its
	 * parents, in the same property source as the ports of web servers.
	 */
	private void publishPort() {
		for (ApplicationContext next = this.context; next != null; next = next.getParent()) {
			if (next instanceof ConfigurableApplicationContext configurable) {
				ports(configurable.getEnvironment().getPropertySources()).put("local.kv.server.port",
						this.server.port());
			}
		}
	}

	@SuppressWarnings("unchecked")
	private static Map<String, Object> ports(MutablePropertySources sources) {
		PropertySource<?> source = sources.get(PORTS);
		if (source == null) {
			source = new MapPropertySource(PORTS, new HashMap<>());
			sources.addFirst(source);
		}
		return (Map<String, Object>) source.getSource();
	}

	@Override
	public void start() {
		ServerInternals.of(this.server).requireMember();
		KvServerExtensions all = this.extensions.get();
		if (this.open) {
			this.server.listen(all);
		}
		else {
			open(all);
		}
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		this.open = false;
		this.server.stopListening();
	}

	/** Closes the port if the application could not start. */
	@Override
	public void destroy() {
		if (this.open || isRunning()) {
			stop();
		}
	}

	/**
	 * The port must stay open while the contexts of other tests run.
	 */
	@Override
	public boolean isPauseable() {
		return false;
	}

}
