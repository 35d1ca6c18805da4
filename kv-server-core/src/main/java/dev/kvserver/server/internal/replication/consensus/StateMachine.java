package dev.kvserver.server.internal.replication.consensus;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

/**
 * The replicated state of a member, which is changed by committed entries.
 */
public interface StateMachine extends CommitSink, LeaderCallHandler {

	/**
	 * Applies committed entries. When this method returns, their changes are readable and
	 * their responses have been sent. Entries that were already applied are skipped.
	 * Called by one thread at a time.
	 * @param batch at least one entry, in order, possibly with gaps; entries that this
	 * member has proposed since startup have a completion
	 */
	@Override
	void committed(List<LogEntry> batch);

	/**
	 * Checks another member's proposal before it is logged. Any thread; does not block.
	 * @param request the request in the proposal
	 * @throws RuntimeException if the request cannot be applied and therefore must not be
	 * logged
	 */
	void check(InternalRaftRequest request);

	/**
	 * Returns the index of the last applied entry. Any thread.
	 * @return the index, 0 for none
	 */
	long appliedIndex();

	/**
	 * Returns the term of the last applied entry. Any thread.
	 * @return the term, 0 for none
	 */
	long appliedTerm();

	/**
	 * Returns the writes that this member has applied, including the writes of earlier
	 * runs. Any thread.
	 * @return the history; blank if this member's history would not survive a crash
	 */
	default EpochHistory history() {
		return EpochHistory.BLANK;
	}

	/**
	 * Saves the current state in a directory. Further entries can be applied during the
	 * call. The saved state contains at least all entries that were applied before the
	 * call. Afterwards, both the saved and the current state are durable up to those
	 * entries. Any thread; blocks on the disk.
	 * @param directory the directory to create. It must be on the same file system as the
	 * data, since files are linked. It will contain only the state's files and no
	 * subdirectories
	 */
	void save(Path directory);

	/**
	 * Verifies a state that another member has saved. Any thread; blocks on the disk.
	 * @param directory the directory that contains the saved state; it is not modified
	 * @param index an entry that the state must contain
	 * @throws StorageException if the state is damaged, incomplete, or older than
	 * {@code index}
	 */
	void verify(Path directory, long index);

	/**
	 * Sets the listener that is notified when the stored state turns out to be damaged.
	 * In that case, this member must stop serving and rely on the other members. A member
	 * that is alone in its cluster keeps serving what it can still read, like a single
	 * server.
	 * @param listener receives a description on any thread, possibly repeatedly; must not
	 * block
	 */
	void onDamage(Consumer<String> listener);

	/**
	 * Makes all applied entries durable. Any thread; blocks on the disk.
	 */
	void flush();

	/**
	 * Returns the members according to the applied entries, or the initial members of a
	 * new cluster. Any thread.
	 * @return the members, with their peer URLs and whether they are learners
	 */
	Collection<Member> members();

	/**
	 * Whether a member was removed from the cluster, which is permanent. Any thread.
	 * @param memberId the id of the member
	 * @return {@code true} if its messages must be ignored
	 */
	boolean isRemoved(long memberId);

	/**
	 * Reports a permanent failure. Another thread then closes and reopens the engine. Any
	 * thread; does not block.
	 * @param cause a {@code StorageException} if the disk has failed, in which case reads
	 * can continue; {@link NewerSnapshotException} if the leader has sent a snapshot
	 */
	void failed(Throwable cause);

}
