package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;

import dev.kvserver.spring.boot.internal.config.ConfigImport;
import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * The endpoint {@code kv} of an application without an embedded server.
 */
@Endpoint(id = "kv", defaultAccess = Access.READ_ONLY)
public final class KvClientEndpoint {

	private final BeanFactory beans;

	/** Creates the endpoint, which looks up the beans for each report. */
	public KvClientEndpoint(BeanFactory beans) {
		this.beans = beans;
	}

	/**
	 * Returns the current state of this instance.
	 * @return the report
	 */
	@ReadOperation
	public ClientReport kv() {
		ConfigImport config = this.beans.getBeanProvider(ConfigImport.class).getIfAvailable();
		return new ClientReport(CoordinationReport.of(this.beans), (config != null) ? config.refusals() : List.of());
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
