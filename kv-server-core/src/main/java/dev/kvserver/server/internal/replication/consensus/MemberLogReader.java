package dev.kvserver.server.internal.replication.consensus;

import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.store.storage.MemberProgress;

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
	 * @param directory the existing directory of its log and votes
	 * @return {@code true} also if the directory is empty, since the first start of the
	 * member was interrupted
	 */
	boolean isWaiting(Path directory);

	/**
	 * Reads the log of a member that does not run, to its end: a write can be
	 * acknowledged before this member learns that it is committed. Blocks on the disk.
	 * @param directory a copy of the directory of its log and votes, which can be changed
	 * @param progress what the member has promised, {@code null} if that is not known
	 * @param appliedIndex the index of the last entry that its store contains
	 * @param appliedTerm the term of that entry
	 * @param sink receives the later entries
	 * @throws dev.kvserver.server.failure.StorageException if the log is damaged or
	 * incomplete, or belongs to other data
	 */
	void replay(Path directory, @Nullable MemberProgress progress, long appliedIndex, long appliedTerm,
			CommitSink sink);

}
