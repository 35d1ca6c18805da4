package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.raft.internal.files.MemberDirectory;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.peer.PeerReceiver;
import dev.kvserver.raft.internal.peer.PeerService;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.MemberLogReader;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Provides consensus with Raft. A server keeps one provider, which creates a new member
 * each time the engine is reopened.
 */
public final class RaftProvider implements MemberLogReader {

	static {
		// By default, each thread would keep buffers of up to 4 MB. The property names
		// are relocated, so they only affect this module's copy of SOFAJRaft.
		System.setProperty("jraft.max_collector_size_per_thread", "0");
		// These pools grow on demand, but would keep an idle thread for each core.
		System.setProperty("jraft.rpc.closure.threadpool.size.min", "0");
		System.setProperty("jraft.internal.closure.threadpool.size.min", "0");
		ProtobufWarnings.suppress();
	}

	/** For blocking work: has as many threads as there are tasks. */
	private final Executor blocking = DaemonThreads.cachedPool("kv-raft-blocking");

	private volatile @Nullable PeerReceiver current;

	/**
	 * Outlives each opened member, so that the count of a received snapshot survives the
	 * reopening.
	 */
	private volatile @Nullable ClusterMetrics metrics;

	/**
	 * The member that the metrics belong to. The ID changes when the member is replaced.
	 */
	private volatile long memberId;

	/**
	 * Returns the gRPC services for other members. The peer port is open before the first
	 * {@link #open} and while a failed engine is replaced; calls fail during those
	 * periods.
	 */
	public List<ServerServiceDefinition> services() {
		return List.of(new PeerService(() -> this.current, this.blocking).definition());
	}

	/**
	 * Returns the maximum size of a request that members can send to each other.
	 * @return the size in bytes
	 */
	public int maxRequestBytes() {
		return JRaftOptions.MAX_REQUEST_BYTES;
	}

	/** Returns access to the files of a member in a data directory. */
	public static MemberDirectory directory(MemberData files) {
		return new MemberDirectory(files.disk(), files.layout(), RaftProvider::neverVoted);
	}

	@Override
	public boolean isWaiting(Disk disk, DataLayout layout) {
		return !ProgressFiles.hasTerm(disk, layout.progress()) && neverVoted(layout.consensus());
	}

	private static boolean neverVoted(Path directory) {
		Disk disk = new FileDisk();
		Path vote = MemberFiles.vote(directory);
		// The log directory is only missing during the first startup. Once it exists, a
		// missing vote file may have been lost.
		return disk.exists(vote) ? VoteFile.open(vote).getTerm() == 0 : !disk.exists(MemberFiles.log(directory));
	}

	@Override
	public void replay(DataLayout layout, MemberIdentity identity, long appliedIndex, long appliedTerm,
			CommitSink sink) {
		MemberProgress progress = ProgressFiles.read(new FileDisk(), layout.progress(), identity);
		try (OfflineLog log = new OfflineLog(MemberFiles.log(layout.consensus()))) {
			log.replay(progress, appliedIndex, appliedTerm, sink);
		}
	}

	/**
	 * Opens this member. It takes part in the cluster after {@link Consensus#start()}.
	 * Blocks on the disk.
	 * @param member the configuration of the member
	 * @param state the state to which entries are applied
	 * @return the consensus, which has to be closed before the state
	 * @throws IllegalArgumentException if an option is invalid, naming the option
	 * @throws dev.kvserver.server.failure.StorageException if the data cannot be used
	 */
	public RaftConsensus open(ClusterMember member, StateMachine state) {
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
