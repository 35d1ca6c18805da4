package dev.kvserver.spring.boot.internal.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextStartedEvent;

/**
 * Registers the application as a service while it accepts traffic. When the context is
 * closed, the registration is removed first, and the servers continue to run for
 * {@code kv.registration.drain-delay}, since clients may still call them. Thread-safe.
 */
public final class ApplicationRegistration extends PhasedLifecycle implements ApplicationListener<ApplicationEvent> {

	private static final Log logger = LogFactory.getLog(ApplicationRegistration.class);

	private final ApplicationContext context;

	private final KvRegistrar registrar;

	private final LocalInstances instances;

	private final Duration drainDelay;

	/** Whether the application accepts traffic while it runs. Guarded by this. */
	private boolean ready;

	/** Guarded by this. */
	private final List<Registered> registrations = new ArrayList<>();

	/** The time at which the drain delay ends. Guarded by this. */
	private long drainedAt = System.nanoTime();

	public ApplicationRegistration(ApplicationContext context, KvRegistrar registrar, LocalInstances instances,
			Duration drainDelay) {
		super(DEFAULT_PHASE);
		this.context = context;
		this.registrar = registrar;
		this.instances = instances;
		this.drainDelay = drainDelay;
	}

	/**
	 * Ignores events of child contexts. The source of an availability event can be any
	 * object.
	 */
	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		if (event.getSource() instanceof ApplicationContext source && source != this.context) {
			return;
		}
		if (event instanceof AvailabilityChangeEvent<?> change && change.getState() instanceof ReadinessState state) {
			accept(state == ReadinessState.ACCEPTING_TRAFFIC);
		}
		else if (event instanceof ContextStartedEvent) {
			register();
		}
		else if (event instanceof ContextClosedEvent) {
			stop();
			awaitDrained();
		}
	}

	private synchronized void accept(boolean traffic) {
		this.ready = traffic;
		if (traffic) {
			register();
		}
		else {
			unregister();
		}
	}

	private synchronized void register() {
		if (!isRunning() || !this.ready || !this.registrations.isEmpty()) {
			return;
		}
		Map<String, KvServiceInstance> found = this.instances.find();
		if (found.isEmpty()) {
			logger.warn("The application is not registered as a service, since it has neither a web nor a gRPC server. "
					+ "Set 'kv.registration.address' to its address and port if it runs in a servlet container");
		}
		found.forEach((service, instance) -> logger
			.info("Registering this application as '" + service + "' at " + instance.address()));
		try {
			found.forEach((service,
					instance) -> this.registrations.add(new Registered(service, instance.address(),
							service.equals(this.instances.webService())
									? this.registrar.registerWebServer(service, instance)
									: this.registrar.register(service, instance))));
		}
		catch (RuntimeException ex) {
			unregister();
			throw ex;
		}
	}

	private synchronized void unregister() {
		if (!this.registrations.isEmpty()) {
			this.registrations.forEach((registered) -> registered.registration().close());
			this.registrations.clear();
			this.drainedAt = System.nanoTime() + this.drainDelay.toNanos();
		}
	}

	private void awaitDrained() {
		long left;
		synchronized (this) {
			left = this.drainedAt - System.nanoTime();
		}
		try {
			boolean unused = new CountDownLatch(1).await(left, TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		unregister();
	}

	/**
	 * Returns the services that this application provides.
	 * @return the services, empty while the application does not accept traffic
	 */
	public synchronized List<Service> services() {
		return this.registrations.stream()
			.map((registered) -> new Service(registered.service(), registered.address(),
					registered.registration().isRegistered()))
			.toList();
	}

	private record Registered(String service, String address, KvRegistration registration) {

	}

	/**
	 * A service that this application provides.
	 *
	 * @param name name of the service
	 * @param address registered address
	 * @param registered whether clients can find the address now
	 */
	public record Service(String name, String address, boolean registered) {

	}

}
