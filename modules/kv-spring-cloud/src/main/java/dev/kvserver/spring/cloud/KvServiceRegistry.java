package dev.kvserver.spring.cloud;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Registers this application while it accepts traffic. With the status
 * {@code OUT_OF_SERVICE}, which can be set by {@code /actuator/serviceregistry}, it is
 * not registered until the status is {@code UP} again.
 */
final class KvServiceRegistry implements ServiceRegistry<Registration> {

	private static final String UP = "UP";

	private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

	private final KvServices services;

	private final String prefix;

	/** The instances that accept traffic. Guarded by this. */
	private final Set<Registration> ready = new HashSet<>();

	/** Those with the status {@code OUT_OF_SERVICE}. Guarded by this. */
	private final Set<Registration> outOfService = new HashSet<>();

	/** The active registrations. Guarded by this. */
	private final Map<Registration, KvRegistration> registrations = new HashMap<>();

	KvServiceRegistry(KvServices services, String prefix) {
		this.services = services;
		this.prefix = prefix;
	}

	@Override
	public synchronized void register(@Nullable Registration registration) {
		if (registration == null || instance(registration) == null) {
			throw new IllegalStateException("The web server of this application is not known. It is registered "
					+ "automatically after the start, unless 'kv.registration.enabled' or "
					+ "'spring.cloud.service-registry.auto-registration.enabled' is false");
		}
		this.ready.add(registration);
		update(registration);
	}

	@Override
	public synchronized void deregister(@Nullable Registration registration) {
		if (registration != null && this.ready.remove(registration)) {
			update(registration);
		}
	}

	private static @Nullable KvServiceInstance instance(Registration registration) {
		if (registration instanceof ApplicationInstance application) {
			return application.instance();
		}
		throw new IllegalArgumentException(
				"Only the Registration bean of this application is accepted. Register others with KvServices");
	}

	private void update(Registration registration) {
		KvServiceInstance instance = instance(registration);
		boolean wanted = this.ready.contains(registration) && !this.outOfService.contains(registration);
		if (wanted && instance != null && !this.registrations.containsKey(registration)) {
			this.registrations.put(registration,
					this.services.register(this.prefix + registration.getServiceId(), instance));
		}
		KvRegistration unwanted = wanted ? null : this.registrations.remove(registration);
		if (unwanted != null) {
			unwanted.close();
		}
	}

	/** Returns the active registration, or {@code null} if there is none. */
	synchronized @Nullable KvRegistration current(Registration registration) {
		return this.registrations.get(registration);
	}

	@Override
	public synchronized void close() {
		this.registrations.values().forEach(KvRegistration::close);
		this.registrations.clear();
	}

	@Override
	public synchronized void setStatus(Registration registration, String status) {
		if (status.equalsIgnoreCase(UP)) {
			this.outOfService.remove(registration);
		}
		else if (status.equalsIgnoreCase(OUT_OF_SERVICE)) {
			this.outOfService.add(registration);
		}
		else {
			throw new IllegalArgumentException(
					"status: " + status + " (expected: '" + UP + "' or '" + OUT_OF_SERVICE + "')");
		}
		update(registration);
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // as declared
	public <T> T getStatus(Registration registration) {
		return (T) ((current(registration) != null) ? UP : OUT_OF_SERVICE);
	}

}
