package dev.kvserver.raft.internal;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.raft.internal.peer.GrpcReplicaLink;
import dev.kvserver.raft.internal.peer.PeerReceiver;
import dev.kvserver.raft.internal.peer.PeerService;
import dev.kvserver.raft.internal.snapshot.ReceivedSnapshot;
import dev.kvserver.server.internal.replication.consensus.ClusterMember;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.replication.consensus.ReplicaLink;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.MemberProgress;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Provides consensus with Raft. It creates one member after the other for the same
 * server.
 */
public final class RaftProvider implements ConsensusProvider {

	static {
		// Each thread would keep buffers of up to 4 MB. The names are relocated,
		// so they only affect the copy of SOFAJRaft in this module.
		System.setProperty("jraft.max_collector_size_per_thread", "0");
		// These pools grow on demand, but would keep an idle thread for each core.
		System.setProperty("jraft.rpc.closure.threadpool.size.min", "0");
		System.setProperty("jraft.internal.closure.threadpool.size.min", "0");
		ProtobufWarnings.suppress();
	}

	/** For blocking work: has as many threads as there are tasks. */
	private final Executor blocking = DaemonThreads.cachedPool("kv-raft-blocking");

	private volatile @Nullable PeerReceiver current;

	/** The same for all members, so that a received snapshot is counted. */
	private volatile @Nullable ClusterMetrics metrics;

	/** The member of these metrics, which changes when it is replaced. */
	private volatile long memberId;

	@Override
	public List<ServerServiceDefinition> services() {
		return List.of(new PeerService(() -> this.current, this.blocking).definition());
	}

	@Override
	public int requestBytesMax() {
		return JRaftOptions.REQUEST_BYTES_MAX;
	}

	@Override
	public boolean isWaiting(Path directory) {
		Path vote = MemberFiles.vote(directory);
		// Only the first start creates the directory before the log.
		return Files.exists(vote) ? VoteFile.open(vote).getTerm() == 0 : !Files.exists(MemberFiles.log(directory));
	}

	@Override
	public @Nullable Snapshot snapshot(Path directory) {
		return ReceivedSnapshot.find(directory);
	}

	@Override
	public void replay(Path directory, @Nullable MemberProgress progress, long appliedIndex, long appliedTerm,
			CommitSink sink) {
		try (OfflineLog log = new OfflineLog(MemberFiles.log(directory))) {
			log.replay(progress, appliedIndex, appliedTerm, sink);
		}
	}

	@Override
	public ReplicaLink link(String url, InetSocketAddress address, @Nullable TlsOptions tls, Duration timeout) {
		return new GrpcReplicaLink(url, address, tls, timeout);
	}

	@Override
	public Consensus open(ClusterMember member, StateMachine state) {
		MemberFiles.prepare(member, state);
		ClusterMetrics counted = this.metrics;
		if (counted == null || this.memberId != member.identity().memberId()) {
			this.memberId = member.identity().memberId();
			counted = new ClusterMetrics(member.identity().memberId());
			this.metrics = counted;
		}
		return new RaftMember(member, state, this.blocking, (receiver) -> this.current = receiver, counted);
	}

}
