package dev.kvserver.raft.internal.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.forwarding.ForwardingStoreServer;
import dev.kvserver.raft.internal.forwarding.ReplicaServices;
import dev.kvserver.raft.internal.member.RaftLogProvider;
import dev.kvserver.raft.internal.port.PeerMember;
import dev.kvserver.raft.internal.port.PeerPort;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.runtime.ServerContext;
import dev.kvserver.server.internal.engine.runtime.ServerProvider;
import dev.kvserver.server.internal.engine.runtime.StartedServer;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/** Starts a server with a peer port, which stays open while engines are replaced. */
public final class RaftServerProvider implements ServerProvider {

	@Override
	public boolean supports(@Nullable KvDatabase database) {
		return database == null;
	}

	@Override
	public StartedServer start(ServerContext context) {
		RaftProvider raft = new RaftProvider();
		PeerPort port = context.closer().add(openPort(context.options()));
		context.ports().setPeerPort(port.port());
		PeerOptions peers = context.options().cluster().peers();
		if (peers == null) {
			return startSingleServer(context, raft, port);
		}
		return (peers.autopilot() != null) ? startReplica(context, raft, port)
				: startMember(context, raft, port, peers);
	}

	private static PeerPort openPort(KvServerOptions options) {
		try {
			return PeerPort.open(options.cluster().port(), MemoryPlan.of(options));
		}
		catch (PortException ex) {
			throw PortException.forPeerPort(options.name(), ex);
		}
	}

	/** Starts a server that has its own log until another member joins. */
	private static StartedServer startSingleServer(ServerContext context, RaftProvider raft, PeerPort port) {
		CurrentEngine engine = context.engine();
		Growth growth = new Growth(context, raft);
		StartedServer local = context.start(OwnLog.INSTANCE);
		port.serve(() -> describe(context, growth::beforeListingMembers), raft.services());
		return new StartedServer(local.server(), local.status(),
				List.of(growth, engine.supervisor(), new NoLeaderWarning(engine::get), twoVotersWarning(engine)));
	}

	/**
	 * Starts a member without the autopilot. As in etcd, only clients change the
	 * cluster's membership.
	 */
	private static StartedServer startMember(ServerContext context, RaftProvider raft, PeerPort port,
			PeerOptions peers) {
		CurrentEngine engine = context.engine();
		StartedServer local = context.start(new RaftLogProvider(raft, peers));
		port.serve(() -> describe(context, Engine::barrier), raft.services());
		return new StartedServer(local.server(), local.status(),
				List.of(engine.supervisor(), new NoLeaderWarning(engine::get), twoVotersWarning(engine)));
	}

	/** Starts the autopilot, and wraps each part of the local server. */
	private static StartedServer startReplica(ServerContext context, RaftProvider raft, PeerPort port) {
		CurrentEngine engine = context.engine();
		Autopilot autopilot = context.closer().add(new Autopilot(engine, raft));
		AttachedServices forReplicas = ReplicaServices.of(context.options(), context.ports()::clientUrls,
				autopilot::status);
		engine.addListener(Engine::endWatchesOnFailure);
		engine.addListener((opened) -> autopilot.register(opened.metrics().registry()));
		engine.addListener(forReplicas);
		List<ServerServiceDefinition> services = new ArrayList<>(raft.services());
		services.add(autopilot.service());
		services.addAll(KvPort.intercept(forReplicas.definitions(), List.of(autopilot.admission())));
		autopilot.start(() -> port.serve(() -> describe(context, Engine::barrier), services));
		StartedServer local = context.local();
		return new StartedServer(new ForwardingStoreServer(local.server(), engine, autopilot),
				new ReplicaStatus(local.status(), engine, autopilot),
				List.of(new ReplicaSupervisor(engine, autopilot), new NoLeaderWarning(engine::get)));
	}

	/**
	 * Describes the current member. {@code barrier} returns the barrier that a request
	 * for the latest member list waits for.
	 */
	private static @Nullable PeerMember describe(ServerContext context, Function<Engine, ReadBarrier> barrier) {
		Engine engine = context.engine().get();
		return (engine != null) ? new PeerMember(engine.data().clusterId(), context.options().version(),
				engine.membership(), context.ports().clientUrls(), barrier.apply(engine)) : null;
	}

	private static Agent twoVotersWarning(CurrentEngine current) {
		return new TwoVotersWarning(() -> {
			Engine engine = current.get();
			return (engine != null) ? engine.membership().members() : List.of();
		}, current.options().cluster().peers(), System::nanoTime);
	}

}
