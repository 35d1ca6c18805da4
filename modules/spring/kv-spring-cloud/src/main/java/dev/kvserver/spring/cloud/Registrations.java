package dev.kvserver.spring.cloud;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;

import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.util.StringUtils;

/**
 * The state of the {@link KvServiceRegistry}. It is a separate bean, since a
 * post-processor may wrap the registry. Thread-safe.
 */
final class Registrations {

	private final KvServices services;

	private final String prefix;

	/** The instances that accept traffic, by their keys. Guarded by this. */
	private final Map<String, Registration> ready = new HashMap<>();

	/** The keys of the instances that were taken out of service. Guarded by this. */
	private final Set<String> outOfService = new HashSet<>();

	/** The instances that are ready and in service, by their keys. Guarded by this. */
	private final Map<String, KvRegistration> active = new HashMap<>();

	Registrations(KvServices services, String prefix) {
		this.services = services;
		this.prefix = prefix;
	}

	/** Registers an instance, or stores its current values. */
	synchronized void add(Registration registration) {
		if (registration instanceof ApplicationInstance application && application.isWithheld()) {
			return;
		}
		if (registration.getPort() <= 0) {
			throw new IllegalStateException("'" + registration.getServiceId()
					+ "' cannot be registered without a port. Register it after its web server has started");
		}
		String key = key(registration);
		this.ready.put(key, registration);
		update(key);
	}

	synchronized void remove(Registration registration) {
		String key = key(registration);
		this.ready.remove(key);
		update(key);
	}

	synchronized void setInService(Registration registration, boolean inService) {
		String key = key(registration);
		if (inService) {
			this.outOfService.remove(key);
		}
		else {
			this.outOfService.add(key);
		}
		update(key);
	}

	private void update(String key) {
		Registration wanted = this.outOfService.contains(key) ? null : this.ready.get(key);
		KvRegistration current = this.active.get(key);
		if (wanted != null && current != null) {
			current.update(instance(wanted));
		}
		else if (wanted != null) {
			this.active.put(key, this.services.register(this.prefix + wanted.getServiceId(), instance(wanted)));
		}
		else if (current != null) {
			this.active.remove(key);
			current.close();
		}
	}

	/** Returns the active registration, or {@code null} if there is none. */
	synchronized @Nullable KvRegistration current(Registration registration) {
		return this.active.get(key(registration));
	}

	synchronized void clear() {
		this.active.values().forEach(KvRegistration::close);
		this.active.clear();
		this.ready.clear();
	}

	/**
	 * Returns the map key of a registration. The application's own registration has a
	 * constant key, so that it keeps its status when its port, and thus its id, is
	 * assigned.
	 */
	private static String key(Registration registration) {
		return (registration instanceof ApplicationInstance) ? ""
				: registration.getServiceId() + "/" + id(registration);
	}

	private static String id(Registration registration) {
		String id = registration.getInstanceId();
		return StringUtils.hasText(id) ? id.replace("/", "%2F") : address(registration);
	}

	private static String address(Registration registration) {
		String host = registration.getHost();
		return ((host.contains(":") && !host.startsWith("[")) ? "[" + host + "]" : host) + ":" + registration.getPort();
	}

	private static KvServiceInstance instance(Registration registration) {
		Map<String, String> metadata = new HashMap<>();
		if (registration.isSecure()) {
			metadata.put("secure", "true");
		}
		Map<String, String> given = registration.getMetadata();
		if (given != null) {
			// Unlike an iterator, this holds the lock of a synchronized map.
			given.forEach(metadata::put);
		}
		metadata.values().removeIf(Objects::isNull);
		return new KvServiceInstance(id(registration), address(registration), metadata);
	}

}
