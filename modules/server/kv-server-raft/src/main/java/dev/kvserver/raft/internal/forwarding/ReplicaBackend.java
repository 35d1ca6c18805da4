package dev.kvserver.raft.internal.forwarding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.autopilot.MemberRouter;
import dev.kvserver.raft.internal.autopilot.MemberRouter.Route;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Workers;
import dev.kvserver.server.internal.engine.serving.EngineHealth;
import dev.kvserver.server.internal.engine.serving.MemberCall;
import dev.kvserver.server.internal.engine.serving.PortBackend;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.FormatMetrics;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.support.metrics.ScrapeMetrics;
import dev.kvserver.server.internal.support.metrics.ServerMetrics;
import dev.kvserver.server.internal.transport.http.HealthCheck;
import dev.kvserver.server.internal.transport.http.HealthRoute;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.MetricsRoute;
import dev.kvserver.server.internal.transport.http.ProbeRoutes;
import dev.kvserver.server.internal.transport.http.VersionRoute.Versions;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MetricsLevel;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.Role;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import org.slf4j.Logger;

/**
 * The client port's backend for a replica that has no engine, temporarily or permanently.
 * It forwards the calls to etcd's services.
 */
public final class ReplicaBackend implements PortBackend {

	private static final Logger logger = LimitedLogger.withoutLimits(ReplicaBackend.class);

	private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(5);

	private final KvServerOptions options;

	private final Autopilot autopilot;

	private final CallMetrics calls;

	private final HealthMetrics checks = new HealthMetrics();

	private final ScrapeMetrics scrapes = new ScrapeMetrics();

	private final MetricRegistry metrics = new MetricRegistry();

	private final MemoryBudget memory;

	private final Workers workers;

	private final Forwarder forwarder;

	public ReplicaBackend(KvServerOptions options, Autopilot autopilot, KvServerExtensions added) {
		this.options = options;
		this.autopilot = autopilot;
		this.memory = autopilot.responses();
		this.workers = new Workers(options, this.memory);
		this.calls = new CallMetrics(options.endpoints().metricsLevel() == MetricsLevel.EXTENSIVE);
		ServerMetrics.register(this.metrics, this.calls, this.checks, this.scrapes);
		autopilot.register(this.metrics);
		FormatMetrics.register(this.metrics, autopilot::formats);
		this.forwarder = new Forwarder(options, autopilot, autopilot::responses, added.interceptors(),
				added.authenticator());
	}

	@Override
	public List<ServerServiceDefinition> services() {
		return Services.descriptors(this.options).stream().map(this::forwarding).toList();
	}

	private ServerServiceDefinition forwarding(ServiceDescriptor service) {
		ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(service);
		service.getMethods().forEach((method) -> builder.addMethod(method, this.forwarder::forward));
		return builder.build();
	}

	@Override
	public ServerServiceDefinition inspect() {
		return forwarding(InspectGrpc.getServiceDescriptor());
	}

	@Override
	public List<ServerInterceptor> interceptors(List<ServerInterceptor> more) {
		return List.of(this.forwarder.interceptor(more));
	}

	@Override
	public List<HttpRoute> routes(BooleanSupplier starting) {
		HttpEndpoints wanted = this.options.endpoints();
		List<HttpRoute> routes = new ArrayList<>();
		if (wanted.version()) {
			routes.add(HttpRoute.get("/version", (query) -> versions().thenApply(Versions::reply)));
		}
		if (wanted.health()) {
			HealthCheck health = new Health(this.autopilot, starting);
			routes.addAll(ProbeRoutes.of(health, this.checks));
			routes.add(HealthRoute.of(health, this.checks));
			routes.add(toleranceRoute(this.autopilot));
		}
		if (wanted.metrics()) {
			routes.add(MetricsRoute.of(this.metrics, this.scrapes, this.workers.scrapes()));
		}
		return routes;
	}

	/**
	 * The fault tolerance check. It is not part of {@code /readyz}, since one failed
	 * member would then make all instances unready.
	 */
	static HttpRoute toleranceRoute(Autopilot autopilot) {
		return HttpRoute.get("/readyz/fault_tolerance", (query) -> {
			KvClusterStatus status = autopilot.status();
			if (status.complete() && status.failuresTolerated() > 0) {
				return CompletableFuture.completedFuture(KvHttpResponse.error(200, "ok"));
			}
			// A single voter is an explicit choice, so it has no warning.
			String reason = status.warnings().isEmpty()
					? "The cluster has fewer than three voting members, and stops when one of them does"
					: String.join(". ", status.warnings());
			return CompletableFuture.completedFuture(KvHttpResponse.error(503, "[-]fault_tolerance failed: " + reason));
		});
	}

	/**
	 * Clients choose their API by the version of the cluster, which only members know.
	 */
	private CompletionStage<Versions> versions() {
		Versions unknown = new Versions(this.options.version(), "not_decided", "unknown");
		Route route = this.autopilot.routes().find(MemberRouter.ANY);
		if (route == null) {
			return CompletableFuture.completedFuture(unknown);
		}
		return new MemberCall<>(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), Metadata::new,
				VERSION_TIMEOUT)
			.send(route.link().channel())
			.thenApply(
					(status) -> new Versions(unknown.server(), status.getStorageVersion(), status.getStorageVersion()))
			.exceptionally((failure) -> unknown);
	}

	@Override
	public CallMetrics calls() {
		return this.calls;
	}

	@Override
	public MetricRegistry ownMetrics() {
		return this.metrics;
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
		return this.forwarder.requiresLogin();
	}

	@Override
	public void noteLogin(String token, MemoryAccount account) {
		this.forwarder.noteLogin(token, account);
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
	public void endStreams() {
		this.forwarder.endStreams();
	}

	@Override
	public void close() {
		this.forwarder.close();
		this.workers.close();
	}

	/** A replica is always live, and is ready if it can read through a member. */
	private static final class Health implements HealthCheck {

		private final Autopilot autopilot;

		private final BooleanSupplier starting;

		Health(Autopilot autopilot, BooleanSupplier starting) {
			this.autopilot = autopilot;
			this.starting = starting;
		}

		@Override
		public List<AlarmType> alarms() {
			return List.of();
		}

		@Override
		public boolean hasLeader() {
			return this.autopilot.status().leaderId() != 0;
		}

		/** Reports a future voter as a learner, so that a rolling update waits for it. */
		@Override
		public boolean isLearner() {
			return this.autopilot.status().role() != Role.CLIENT;
		}

		@Override
		public boolean isStarting() {
			return this.starting.getAsBoolean();
		}

		@Override
		public String reason() {
			return this.autopilot.reason();
		}

		@Override
		public CompletionStage<String> readError(boolean serializable) {
			if (serializable || !hasLeader()) {
				return CompletableFuture.completedFuture(serializable ? "" : EtcdError.NO_LEADER.text());
			}
			return this.autopilot.store()
				.range(EngineHealth.LINEARIZABLE)
				.handle((response, failure) -> (failure == null) ? ""
						: Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
		}

	}

}
