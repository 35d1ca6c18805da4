package dev.kvserver.server.internal.replication.consensus;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.MemberProgress;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link Consensus} of a member of a cluster. Each server has its own
 * provider, found by {@link java.util.ServiceLoader}. It is implemented by the module
 * {@code kv-server-raft}.
 */
public interface ConsensusProvider {

	/**
	 * Loads the provider that is on the class path.
	 * @return a new provider; empty without the module {@code kv-server-raft}
	 */
	static Optional<ConsensusProvider> find() {
		return ServiceLoader.load(ConsensusProvider.class, ConsensusProvider.class.getClassLoader()).findFirst();
	}

	/**
	 * Returns the gRPC services for other members. The peer port is open before the first
	 * {@link #open} and while a failed engine is replaced; calls fail meanwhile.
	 */
	List<ServerServiceDefinition> services();

	/**
	 * Returns the maximum size of a request that members can send to each other.
	 * @return the size in bytes
	 */
	int requestBytesMax();

	/**
	 * Whether a member still waits for the first election of its cluster. Until then, its
	 * options can be changed. Blocks on the disk.
	 * @param directory the existing directory of {@link ClusterMember#directory()}
	 * @return {@code true} also if the directory is empty, since the first start of the
	 * member was interrupted
	 */
	boolean isWaiting(Path directory);

	/**
	 * Returns the newest complete snapshot. Called before the database is opened, which
	 * is replaced if the snapshot is newer. Blocks on the disk.
	 * @param directory the directory of {@link ClusterMember#snapshots()}, which may not
	 * exist
	 * @return the snapshot, {@code null} if there is none
	 */
	@Nullable Snapshot snapshot(Path directory);

	/**
	 * Opens this member. It takes part in the cluster after {@link Consensus#start()}.
	 * Blocks on the disk.
	 * @param member the configuration of the member
	 * @param state the state to which entries are applied
	 * @return the consensus, which has to be closed before the state
	 * @throws IllegalArgumentException if an option is invalid, naming the option
	 * @throws dev.kvserver.server.failure.StorageException if the data cannot be used
	 */
	Consensus open(ClusterMember member, StateMachine state);

	/**
	 * Reads the log of a member that does not run, to its end: a write can be
	 * acknowledged before this member learns that it is committed. Blocks on the disk.
	 * @param directory a copy of {@link ClusterMember#directory()}, which can be changed
	 * @param progress what the member has promised, {@code null} if that is not known
	 * @param appliedIndex the index of the last entry that its store contains
	 * @param appliedTerm the term of that entry
	 * @param sink receives the later entries
	 * @throws dev.kvserver.server.failure.StorageException if the log is damaged or
	 * incomplete, or belongs to other data
	 */
	void replay(Path directory, @Nullable MemberProgress progress, long appliedIndex, long appliedTerm,
			CommitSink sink);

	/**
	 * Creates a connection to another replica. Blocks to load the credentials.
	 * @param url its peer URL, whose scheme says whether to use TLS
	 * @param address the resolved address of that URL
	 * @param tls the options of the peer port, {@code null} for none
	 * @param timeout the time for a call of its store
	 * @return the link, which connects with the first call
	 */
	ReplicaLink link(String url, InetSocketAddress address, @Nullable TlsOptions tls, Duration timeout);

	/**
	 * A saved state.
	 *
	 * @param files a directory written by {@link StateMachine#save}, on this or another
	 * member; its files are linked or copied, not changed
	 * @param index the last entry that the state contains at least
	 */
	record Snapshot(Path files, long index) {
	}

}
