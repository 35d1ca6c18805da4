package dev.kvserver.server.internal.replication.consensus;

import java.util.Optional;
import java.util.ServiceLoader;

import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemberIdentity;

/**
 * Reads the log of a stopped cluster member. The implementation is found by
 * {@link ServiceLoader} and provided by the module {@code kv-server-raft}.
 */
public interface MemberLogReader {

	/** Returns the reader that is on the class path. */
	static Optional<MemberLogReader> find() {
		return ServiceLoader.load(MemberLogReader.class, MemberLogReader.class.getClassLoader()).findFirst();
	}

	/**
	 * Whether a member still waits for the first election of its cluster. Until then, its
	 * options can be changed. Blocks on the disk.
	 * @param disk the disk
	 * @param layout the member's directories; the consensus directory must exist
	 * @return {@code true} if the member is waiting, or if the directory is empty because
	 * the member's first startup was interrupted
	 */
	boolean isWaiting(Disk disk, DataLayout layout);

	/**
	 * Reads the log of a stopped member to the very end. Entries that are not known to be
	 * committed are included, since a write can be acknowledged before this member learns
	 * of the commit. Blocks on the disk.
	 * @param layout a copy of the member's directories; this method may modify the copy
	 * @param identity the member's ids
	 * @param appliedIndex the index of the last entry that its store contains
	 * @param appliedTerm the term of that entry
	 * @param sink receives the later entries
	 * @throws dev.kvserver.server.failure.StorageException if the log is damaged or
	 * incomplete, or belongs to other data
	 */
	void replay(DataLayout layout, MemberIdentity identity, long appliedIndex, long appliedTerm, CommitSink sink);

}
