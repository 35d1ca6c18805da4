package dev.kvserver.raft.internal.snapshot;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The storage of SOFAJRaft for snapshots. Since the state is already durable in the
 * store, a snapshot is only a {@link SnapshotMark}: the store has everything up to an
 * entry, so the log before it is not needed any more. Files are only created when another
 * member needs the state, and contain the newest state:
 *
 * <pre>
 *   mark         the newest entry that is durable in the store, and the members at that time
 *   received/    the complete state of another member, until the store has imported it
 *   received-mark
 *   receiving/   the same during the transfer
 *   sending-*    links to files of the store during a transfer
 * </pre>
 */
public final class SnapshotStore implements SnapshotStorage, NothingOpen {

	private final Path directory;

	private final Disk disk;

	private final long memberId;

	private final Peers peers;

	private final StateMachine state;

	private final Executor executor;

	private volatile @Nullable SnapshotMeta mark;

	/** Whether the mark was moved, and its file is unchanged. */
	private volatile boolean moved;

	/**
	 * Opens the storage.
	 * @param directory an existing directory
	 * @param disk reports the free space in the directory
	 * @param memberId the id of this member
	 * @param peers the connections to other members
	 * @param state verifies received states
	 * @param executor runs downloads, which block
	 */
	public SnapshotStore(Path directory, Disk disk, long memberId, Peers peers, StateMachine state, Executor executor) {
		this.directory = directory;
		this.disk = disk;
		this.memberId = memberId;
		this.peers = peers;
		this.state = state;
		this.executor = executor;
		this.mark = SnapshotMark.read(SnapshotMark.path(directory));
	}

	/**
	 * Creates the mark for data that is older than the cluster. The log of the cluster
	 * starts after it. Blocks on the disk.
	 * @param directory an existing directory
	 * @param voters the names of the voting members
	 * @param index the index of the last applied entry, above 0
	 * @param term the term of that entry
	 */
	public static void begin(Path directory, List<PeerId> voters, long index, long term) {
		SnapshotMark.write(SnapshotMark.path(directory),
				SnapshotMeta.newBuilder()
					.setLastIncludedIndex(index)
					.setLastIncludedTerm(term)
					.addAllPeers(voters.stream().map(PeerId::toString).toList())
					.build());
	}

	/**
	 * Moves the mark to the last entry that the state machine has applied, so that
	 * SOFAJRaft continues after it. The stored mark can be an earlier entry, or a later
	 * configuration entry, which the state machine does not receive. The file is not
	 * changed yet.
	 * @param index the index of the entry, which must be durable in the store
	 * @param term the term of the entry. If the state was received from another member,
	 * the log may have another entry at the index, which SOFAJRaft has to discard
	 * @param log the log, which may have the entry
	 */
	public void moveTo(long index, long term, RaftLog log) {
		LogEntry entry = (index != index()) ? log.getEntry(index) : null;
		LogEntry voters = log.lastVoters(index);
		SnapshotMeta current = this.mark;
		SnapshotMeta.Builder unchanged = (current != null) ? current.toBuilder() : null;
		SnapshotMeta.Builder next = (voters != null) ? voters(voters) : unchanged;
		if (entry != null && next != null && entry.getId().getTerm() == term) {
			this.mark = next.setLastIncludedIndex(index).setLastIncludedTerm(term).build();
			this.moved = true;
		}
	}

	/**
	 * Stores a mark that was {@linkplain #moveTo moved}, so that the log can be removed
	 * up to it. Blocks on the disk.
	 */
	public synchronized void saveMoved() {
		SnapshotMeta current = this.mark;
		if (this.moved && current != null) {
			save(current);
		}
	}

	private static SnapshotMeta.Builder voters(LogEntry entry) {
		return SnapshotMeta.newBuilder()
			.addAllPeers(names(entry.getPeers()))
			.addAllLearners(names(entry.getLearners()))
			.addAllOldPeers(names(entry.getOldPeers()))
			.addAllOldLearners(names(entry.getOldLearners()));
	}

	private static List<String> names(@Nullable List<PeerId> members) {
		return (members != null) ? members.stream().map(PeerId::toString).toList() : List.of();
	}

	/**
	 * The newest entry that is known to be durable in the store.
	 * @return its index, 0 if there is none
	 */
	public long index() {
		SnapshotMeta current = this.mark;
		return (current != null) ? current.getLastIncludedIndex() : 0;
	}

	/**
	 * The index and term of the newest entry that is known to be durable in the store.
	 * @return its id, with 0 for both if there is none
	 */
	public LogId id() {
		SnapshotMeta current = this.mark;
		return new LogId(index(), (current != null) ? current.getLastIncludedTerm() : 0);
	}

	@Nullable SnapshotMeta mark() {
		return this.mark;
	}

	ClusterMetrics metrics() {
		return this.peers.metrics();
	}

	synchronized void save(SnapshotMeta next) {
		long begin = Histogram.begin();
		SnapshotMark.write(SnapshotMark.path(this.directory), next);
		metrics().marks().end(begin);
		this.mark = next;
		this.moved = false;
	}

	@Override
	public SnapshotWriter create() {
		return new MarkWriter(this);
	}

	@Override
	public @Nullable SnapshotReader open() {
		SnapshotMeta current = this.mark;
		return (current != null) ? new MarkReader(current, this.memberId, this.peers.urls(this.memberId)) : null;
	}

	@Override
	public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
		long leaderId = MarkReader.memberId(uri);
		this.peers.announce(leaderId, MarkReader.urls(uri));
		SnapshotDownload download = new SnapshotDownload(this.directory, this.disk, leaderId, this.peers, this.state);
		this.executor.execute(download);
		return download;
	}

	@Override
	public SnapshotReader copyFrom(String uri, SnapshotCopierOptions options) {
		throw new UnsupportedOperationException("downloads must not block");
	}

	@Override
	public boolean setFilterBeforeCopyRemote() {
		return false;
	}

	@Override
	public void setSnapshotThrottle(SnapshotThrottle throttle) {
		// Not needed, since the receiver only reads as fast as it can write to its disk.
	}

}
