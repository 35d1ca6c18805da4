package dev.kvserver.raft.internal.topology;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.forwarding.Forwarder;
import dev.kvserver.raft.internal.forwarding.ForwardingServices;
import dev.kvserver.raft.internal.forwarding.MemberBackend;
import dev.kvserver.raft.internal.forwarding.ReplicaBackend;
import dev.kvserver.raft.internal.forwarding.ReplicaServices;
import dev.kvserver.raft.internal.member.RaftLogSource;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.MemberCall;
import dev.kvserver.server.internal.engine.serving.PortBackend;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A server with the {@link Autopilot}, which decides whether it runs a member. Whenever
 * its own member cannot serve a call, it forwards the call to another one.
 */
final class Replica extends PeerTopology {

	private final Autopilot autopilot;

	/** The services for the calls that other replicas forward. */
	private final AttachedServices forReplicas;

	/** The members to start from if this is not one of the first. */
	private volatile @Nullable Map<String, List<String>> existing;

	/** The leader that the autopilot has last seen. */
	private long polledLeaderId;

	Replica(CurrentEngine server, RaftProvider raft) {
		super(server, raft);
		try {
			this.autopilot = new Autopilot(new AutopilotServer(), server.opener());
		}
		catch (Throwable ex) {
			super.close();
			throw ex;
		}
		this.forReplicas = ReplicaServices.of(server.options(), server.dependents()::clientUrls, this::cluster);
	}

	@Override
	public void start() {
		List<ServerServiceDefinition> services = new ArrayList<>(List.of(this.autopilot.service()));
		services.addAll(KvPort.intercept(this.forReplicas.definitions(), List.of(this.autopilot.admission())));
		this.autopilot.start(() -> serve(services));
	}

	@Override
	public LogSource log() {
		PeerOptions peers = requireNonNull(this.server.options().cluster().peers());
		Map<String, List<String>> members = this.existing;
		return new RaftLogSource(this.raft, (members != null) ? peers.joining(members) : peers);
	}

	@Override
	public void attach(Engine engine) {
		engine.endWatchesOnFailure();
		this.autopilot.register(engine.metrics().registry());
		this.forReplicas.attach(engine);
	}

	@Override
	public void detach() {
		this.forReplicas.detach();
	}

	@Override
	public void reconcile() {
		this.autopilot.act();
		// Without an engine, nothing else reports the changes of the leader.
		long leaderId = cluster().leaderId();
		if (leaderId != this.polledLeaderId && this.server.get() == null) {
			this.server.leaderChanged();
		}
		this.polledLeaderId = leaderId;
	}

	@Override
	public boolean recover(@Nullable Throwable failure) {
		return this.autopilot.takes(failure);
	}

	@Override
	public boolean needsEngine() {
		return this.autopilot.isMember();
	}

	@Override
	public boolean servesWithoutEngine() {
		return true;
	}

	@Override
	public KvStore store(@Nullable Engine engine) {
		return this.autopilot.store();
	}

	@Override
	public PortBackend backend(KvServerOptions options, @Nullable Engine engine, KvServerExtensions added,
			Supplier<List<String>> clientUrls) {
		return (engine != null) ? new MemberBackend(options, engine, this.autopilot, added, clientUrls)
				: new ReplicaBackend(options, this.autopilot, added);
	}

	@Override
	public AttachedServices services(KvServerOptions options, List<ServerInterceptor> added,
			@Nullable KvAuthenticator authenticator, Supplier<List<String>> clientUrls) {
		Forwarder forwarder = new Forwarder(options, this.autopilot, this.autopilot::responses, added, authenticator);
		return new ForwardingServices(options, forwarder, added, authenticator, clientUrls);
	}

	@Override
	public AdminCalls admin(AdminCalls own) {
		return new AdminCalls() {

			@Override
			public <Q, A> A call(long memberId, MemberCall<Q, A> call) {
				return isOwn(memberId) ? own.call(memberId, call)
						: MemberCall.await(Replica.this.autopilot.routes().send(memberId, call));
			}

		};
	}

	private boolean isOwn(long memberId) {
		Engine engine = this.server.get();
		return engine != null
				&& ((memberId == AdminCalls.ANY) ? !this.autopilot.forwards() : memberId == engine.data().memberId());
	}

	@Override
	boolean hasLeader() {
		return this.autopilot.forwards() ? cluster().leaderId() != 0 : super.hasLeader();
	}

	@Override
	String missingMajority() {
		return this.autopilot.forwards() ? this.autopilot.missingMajority() : super.missingMajority();
	}

	@Override
	Collection<Member> unmanagedMembers() {
		return List.of();
	}

	@Override
	public KvServerHealth health(@Nullable Engine engine, KvServerHealth ofEngine) {
		if (engine == null && !this.server.isClosed() && this.server.liveness().isUp()) {
			return KvServerHealth.running(this.autopilot.reason());
		}
		return (ofEngine.up() && !ofEngine.reason().isEmpty())
				? KvServerHealth.running(this.autopilot.explain(ofEngine.reason())) : ofEngine;
	}

	@Override
	public void requireMember(@Nullable Throwable failure) {
		if (!(failure instanceof MembershipException reason && reason.isReplaceable())) {
			super.requireMember(failure);
		}
		this.autopilot.requireSupport();
	}

	@Override
	public KvFormatStatus formats(KvFormatStatus ofBuild) {
		return this.autopilot.formats();
	}

	@Override
	public KvClusterStatus cluster() {
		return this.autopilot.status();
	}

	@Override
	public void drain() throws InterruptedException {
		this.autopilot.drain(this.server.options().shutdownGrace());
	}

	@Override
	public void close() {
		this.autopilot.close();
		super.close();
	}

	/** The server, as the autopilot sees it. */
	private final class AutopilotServer implements Autopilot.Server {

		@Override
		public KvServerOptions options() {
			return Replica.this.server.options();
		}

		@Override
		public @Nullable Engine engine() {
			return Replica.this.server.get();
		}

		@Override
		public void open(DataStart start, @Nullable Map<String, List<String>> existing) {
			Replica.this.existing = existing;
			Replica.this.server.opener().setStart(start);
			Replica.this.server.openEngine();
		}

		@Override
		public void leave() {
			Engine engine = engine();
			if (engine != null) {
				engine.shutDown();
			}
			Replica.this.server.removeEngine();
		}

		@Override
		public void wakeUp() {
			Replica.this.server.wakeUp();
		}

	}

}
