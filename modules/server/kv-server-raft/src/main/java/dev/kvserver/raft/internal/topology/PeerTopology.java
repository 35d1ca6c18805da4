package dev.kvserver.raft.internal.topology;

import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.RaftConsensus;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.member.RaftTasks;
import dev.kvserver.raft.internal.port.PeerMember;
import dev.kvserver.raft.internal.port.PeerPort;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.MajorityMonitor;
import dev.kvserver.server.internal.engine.supervision.Topology;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * What all ways to run with a peer port have in common. The port stays open while the
 * engine is replaced.
 */
abstract class PeerTopology implements Topology {

	final CurrentEngine server;

	final RaftProvider raft;

	private final PeerPort port;

	private final MajorityMonitor majority;

	PeerTopology(CurrentEngine server, RaftProvider raft) {
		KvServerOptions options = server.options();
		PeerOptions growth = options.cluster().growth();
		this.server = server;
		this.raft = raft;
		this.majority = new MajorityMonitor(this::hasLeader, this::outage,
				(growth != null) ? growth.electionTimeout() : options.cluster().electionTimeout());
		try {
			this.port = PeerPort.open(options.cluster().port(), MemoryPlan.of(options));
		}
		catch (PortException ex) {
			throw PortException.forMembers(options.name(), ex);
		}
	}

	@Override
	public void start() {
		this.server.openAsConfigured();
		serve(List.of());
	}

	/** Makes the port serve Raft and further services. */
	final void serve(List<ServerServiceDefinition> more) {
		this.port.serve(this::member, Stream.concat(this.raft.services().stream(), more.stream()).toList());
	}

	private @Nullable PeerMember member() {
		Engine engine = this.server.get();
		return (engine != null) ? new PeerMember(engine.data().clusterId(), this.server.options().version(),
				engine.membership(), this.server.dependents().clientUrls(), beforeListingMembers(engine)) : null;
	}

	/** Returns what a request for the latest list of members waits for. */
	ReadBarrier beforeListingMembers(Engine engine) {
		return engine.barrier();
	}

	@Override
	public <T> CompletableFuture<T> call(KvStore store, Message request, Function<KvStore, CompletableFuture<T>> send) {
		return this.majority.call(store, request, send);
	}

	boolean hasLeader() {
		Engine engine = this.server.get();
		return engine != null && engine.consensus().leadership().hasLeader();
	}

	private String outage() {
		String missing = missingMajority();
		return missing.isEmpty() ? "" : "No majority of the cluster is available: " + missing;
	}

	/** Returns who is missing for a majority; empty if there may be one. */
	String missingMajority() {
		Engine engine = this.server.get();
		return (engine != null && engine.isUp() && engine.consensus() instanceof RaftConsensus consensus
				&& !consensus.leadership().hasLeader()) ? RaftTasks.missingMajority(consensus, engine.membership())
						: "";
	}

	@Override
	public List<Agent> monitors() {
		return List.of(this.majority, new NoLeaderWarning(this.server::get), new TwoVotersWarning(
				this::unmanagedMembers, this.server.options().cluster().peers(), System::nanoTime));
	}

	/** Returns the members if it is left to the operator how many there are. */
	Collection<Member> unmanagedMembers() {
		Engine engine = this.server.get();
		return (engine != null) ? engine.membership().members() : List.of();
	}

	@Override
	public Map<MemoryShare, Long> memoryUse() {
		KvPort.Usage usage = this.port.port().usage();
		return Map.of(MemoryShare.PEER_RESPONSES, usage.responseBytes(), MemoryShare.PEER_REQUESTS,
				usage.requestBytes(), MemoryShare.PEER_OPEN, usage.openBytes());
	}

	@Override
	public List<SocketAddress> addresses() {
		return this.port.port().addresses();
	}

	@Override
	public void reloadTls() {
		this.port.port().reloadTls();
	}

	@Override
	public void optionsReplaced() {
		this.port.port().replaceTls(this.server.options().cluster().port().tls());
	}

	@Override
	public void close() {
		this.port.close();
	}

}
