package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Workers;
import dev.kvserver.server.internal.engine.autopilot.Autopilot;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;
import dev.kvserver.server.internal.transport.http.HealthCheck;
import dev.kvserver.server.internal.transport.http.HealthRoute;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.ProbeRoutes;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus.Role;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica that has no engine behind the client port, for now or for good. */
final class ReplicaBackend implements PortBackend {

	private static final Logger logger = LoggerFactory.getLogger(ReplicaBackend.class);

	private final KvServerOptions options;

	private final Autopilot autopilot;

	private final CallMetrics calls = new CallMetrics(false);

	private final MemoryBudget memory;

	private final Workers workers;

	ReplicaBackend(KvServerOptions options, Autopilot autopilot) {
		this.options = options;
		this.autopilot = autopilot;
		this.memory = KvPort.memory(options.port());
		this.workers = new Workers(this.memory);
	}

	@Override
	public List<ServerServiceDefinition> services() {
		return new AttachedServices(Services.descriptors(this.options), (engine) -> {
			throw new IllegalStateException("never attached");
		}, (engine) -> List.of()).definitions();
	}

	@Override
	public List<ServerInterceptor> interceptors(KvServerExtensions added) {
		return List.of();
	}

	@Override
	public List<HttpRoute> routes(BooleanSupplier starting) {
		List<HttpRoute> routes = new ArrayList<>();
		if (this.options.endpoints().health()) {
			HealthCheck health = new Health(starting);
			HealthMetrics metrics = new HealthMetrics();
			routes.addAll(ProbeRoutes.of(health, metrics));
			routes.add(HealthRoute.of(health, metrics));
		}
		return routes;
	}

	@Override
	public CallMetrics calls() {
		return this.calls;
	}

	@Override
	public MemoryBudget memory() {
		return this.memory;
	}

	@Override
	public Workers workers() {
		return this.workers;
	}

	@Override
	public boolean requiresLogin() {
		return false;
	}

	@Override
	public boolean isStalled() {
		return this.autopilot.status().leaderId() == 0;
	}

	@Override
	public void fail(Throwable failure) {
		logger.error("The client port has failed", failure);
	}

	@Override
	public void begin(Runnable onDown) {
		// There is no engine that could fail.
	}

	@Override
	public void advertise() {
		// Only members have client URLs.
	}

	@Override
	public void endStreams() {
		// All are refused.
	}

	@Override
	public void close() {
		this.workers.close();
	}

	/** A replica is live by itself, and ready if it can read through a member. */
	private final class Health implements HealthCheck {

		private final BooleanSupplier starting;

		Health(BooleanSupplier starting) {
			this.starting = starting;
		}

		@Override
		public List<AlarmType> alarms() {
			return List.of();
		}

		@Override
		public boolean hasLeader() {
			return !isStalled();
		}

		/** So a rolling update waits until this replica votes. */
		@Override
		public boolean isLearner() {
			return ReplicaBackend.this.autopilot.status().role() != Role.CLIENT;
		}

		@Override
		public boolean isStarting() {
			return this.starting.getAsBoolean();
		}

		@Override
		public CompletionStage<String> readError(boolean serializable) {
			if (serializable || !hasLeader()) {
				return CompletableFuture.completedFuture(
						serializable ? "" : String.join(". ", ReplicaBackend.this.autopilot.status().warnings()));
			}
			return ReplicaBackend.this.autopilot.store()
				.range(EngineHealth.LINEARIZABLE)
				.handle((response, failure) -> (failure == null) ? ""
						: Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
		}

	}

}
