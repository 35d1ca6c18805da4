package dev.kvserver.spring.boot.autoconfigure.endpoint;

import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.spring.boot.autoconfigure.config.KvConfigRefusal;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * The endpoint {@code kv} of an application without an embedded server.
 */
@Endpoint(id = "kv", defaultAccess = Access.READ_ONLY)
public final class KvClientEndpoint {

	private final Supplier<CoordinationReport> coordination;

	private final Supplier<List<KvConfigRefusal>> refusals;

	KvClientEndpoint(Supplier<CoordinationReport> coordination, Supplier<List<KvConfigRefusal>> refusals) {
		this.refusals = refusals;
		this.coordination = coordination;
	}

	/**
	 * Returns the current state of this instance.
	 * @return the report
	 */
	@ReadOperation
	public ClientReport kv() {
		return new ClientReport(this.coordination.get(), this.refusals.get());
	}

	/**
	 * The response of the endpoint.
	 *
	 * @param coordination the locks, roles and services of this instance
	 * @param refusedConfiguration configuration in the store that this instance does not
	 * use
	 */
	public record ClientReport(CoordinationReport coordination, List<KvConfigRefusal> refusedConfiguration) {

	}

}
