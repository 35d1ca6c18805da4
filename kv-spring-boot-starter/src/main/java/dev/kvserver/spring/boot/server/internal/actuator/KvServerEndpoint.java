package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.server.internal.actuator.KvReport.Application;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddress;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * The endpoint {@code kv}: state, members, alarms, leases, watchers and used space of the
 * embedded server, and the locks, roles and services of this instance.
 */
@Endpoint(id = "kv", defaultAccess = Access.READ_ONLY)
public final class KvServerEndpoint {

	private static final int MAX_SLOWEST = 10;

	private static final long TIMEOUT_SECONDS = 2;

	private final KvServer server;

	private final KvClientEndpoint client;

	private final Supplier<List<String>> interceptors;

	private final Supplier<List<ServedAddress>> addresses;

	public KvServerEndpoint(KvServer server, KvClientEndpoint client, Supplier<List<String>> interceptors,
			Supplier<List<ServedAddress>> addresses) {
		this.addresses = addresses;
		this.interceptors = interceptors;
		this.server = server;
		this.client = client;
	}

	/**
	 * Returns the current state. Blocks for two seconds at most.
	 * @return the report
	 * @throws InterruptedException if interrupted
	 */
	@ReadOperation
	public KvReport kv() throws InterruptedException {
		KvServerHealth health = this.server.health();
		KvClusterStatus cluster = this.server.cluster();
		KvServerStatus status = health.readable() ? ManagedServer.statusOf(this.server) : null;
		KvClientEndpoint.ClientReport own = this.client.kv();
		Application application = new Application(own.coordination(), own.refusedConfiguration(),
				this.interceptors.get(), this.addresses.get().stream().map(KvReport.Address::of).toList());
		return (status != null) ? KvReport.of(status, health, cluster, slowest(), this.server, application)
				: KvReport.withoutData(this.server, health, cluster, application);
	}

	/** Returns an empty list if the watch thread does not respond in time. */
	private List<SlowWatcher> slowest() throws InterruptedException {
		try {
			return ServerInternals.of(this.server).slowestWatchers(MAX_SLOWEST).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			return List.of();
		}
	}

}
