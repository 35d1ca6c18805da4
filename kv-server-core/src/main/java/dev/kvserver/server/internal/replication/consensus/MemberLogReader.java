package dev.kvserver.server.internal.replication.consensus;

import java.util.Optional;
import java.util.ServiceLoader;

import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemberIdentity;

/**
 * Reads the log of a member of a cluster that does not run. It is found by
 * {@link ServiceLoader}, and implemented by the module {@code kv-server-raft}.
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
	 * @param layout its directories, of which that of the consensus exists
	 * @return also {@code true} if the directory is empty, since the first start of the
	 * member was interrupted
	 */
	boolean isWaiting(Disk disk, DataLayout layout);

	/**
	 * Reads the log of a member that does not run, to its end: a write can be
	 * acknowledged before this member learns that it is committed. Blocks on the disk.
	 * @param layout a copy of its directories, which can be changed
	 * @param identity its ids
	 * @param appliedIndex the index of the last entry that its store contains
	 * @param appliedTerm the term of that entry
	 * @param sink receives the later entries
	 * @throws dev.kvserver.server.failure.StorageException if the log is damaged or
	 * incomplete, or belongs to other data
	 */
	void replay(DataLayout layout, MemberIdentity identity, long appliedIndex, long appliedTerm, CommitSink sink);

}
