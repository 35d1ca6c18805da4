package dev.kvserver.spring.cloud;

import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.util.Assert;

/**
 * Registers instances of web services. With the status {@code OUT_OF_SERVICE}, which can
 * be set by {@code /actuator/serviceregistry}, an instance is not registered until the
 * status is {@code UP} again.
 */
class KvServiceRegistry implements ServiceRegistry<Registration> {

	private static final String UP = "UP";

	private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

	private final Registrations registrations;

	KvServiceRegistry(Registrations registrations) {
		this.registrations = registrations;
	}

	@Override
	public void register(@Nullable Registration registration) {
		Assert.notNull(registration, "'registration' must not be null");
		this.registrations.add(registration);
	}

	@Override
	public void deregister(@Nullable Registration registration) {
		if (registration != null) {
			this.registrations.remove(registration);
		}
	}

	@Override
	public void close() {
		this.registrations.clear();
	}

	@Override
	public void setStatus(Registration registration, String status) {
		if (!status.equalsIgnoreCase(UP) && !status.equalsIgnoreCase(OUT_OF_SERVICE)) {
			throw new IllegalArgumentException(
					"status: " + status + " (expected: '" + UP + "' or '" + OUT_OF_SERVICE + "')");
		}
		this.registrations.setInService(registration, status.equalsIgnoreCase(UP));
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // as declared
	public <T> T getStatus(Registration registration) {
		return (T) ((this.registrations.current(registration) != null) ? UP : OUT_OF_SERVICE);
	}

}
