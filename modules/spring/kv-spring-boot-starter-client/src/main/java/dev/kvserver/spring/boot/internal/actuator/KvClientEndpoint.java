package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import dev.kvserver.spring.boot.internal.config.KvConfigWatch;

/**
 * The endpoint {@code kv} of an application without an embedded server.
 */
@Endpoint(id = "kv", defaultAccess = Access.READ_ONLY)
public final class KvClientEndpoint {

	private final BeanFactory beans;

	/** Creates the endpoint, which requests the beans for each report. */
	public KvClientEndpoint(BeanFactory beans) {
		this.beans = beans;
	}

	/**
	 * Returns the current state of this instance.
	 * @return the report
	 */
	@ReadOperation
	public ClientReport kv() {
		KvConfigWatch watch = this.beans.getBeanProvider(KvConfigWatch.class).getIfAvailable();
		return new ClientReport(CoordinationReport.of(this.beans), (watch != null) ? watch.refusals() : List.of());
	}

	/**
	 * The response of the endpoint.
	 *
	 * @param coordination the locks, roles and services of this instance
	 * @param refusedConfiguration configuration in the store that this instance does not
	 * use
	 */
	public record ClientReport(@Nullable CoordinationReport coordination, List<KvConfigRefusal> refusedConfiguration) {

	}

}
