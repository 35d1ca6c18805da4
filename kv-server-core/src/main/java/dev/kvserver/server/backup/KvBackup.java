package dev.kvserver.server.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvSpi;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.report.KvBackupStatus;

/**
 * Makes the backups of a server. The module {@code kv-backup} has the implementation.
 * Instances are a part of the options, so they are immutable and compare by value.
 */
public interface KvBackup {

	/**
	 * Whether a server without data, or a cluster in which no member has any, starts with
	 * its newest backup.
	 * @return {@code true} if {@link #fetch} is to be called then
	 */
	@KvSpi
	boolean restoresIfEmpty();

	/**
	 * Whether the server only restores from the location. It then neither owns it, nor
	 * compares its data with it.
	 * @return {@code true} if only {@link #fetch} may be called
	 */
	@KvSpi
	boolean readOnly();

	/**
	 * Creates the location if it is a directory that does not exist, but never its
	 * parent. Blocks.
	 * @throws RuntimeException if that fails
	 */
	@KvSpi
	default void prepare() {
	}

	/**
	 * Reads the timeline heads at the backup location. Blocks, and can be interrupted.
	 * @return no head if there is no backup, and several if histories have diverged
	 * @throws RuntimeException if the location cannot be read
	 */
	@KvSpi
	List<TimelineHead> heads();

	/**
	 * Asks the servers that own the backup location to show that they are alive. Blocks.
	 * @param asking the server that asks
	 * @throws RuntimeException if the location cannot be written
	 */
	@KvSpi
	void probe(BackupOwner asking);

	/**
	 * Turns the newest backup into a snapshot file. Blocks, and can be interrupted.
	 * @param owner the server that has no data
	 * @return the file, to be closed; {@code null} only if it is certain that there is no
	 * backup
	 * @throws RestoreException if the backups cannot be reached or used
	 */
	@KvSpi
	@Nullable Fetched fetch(BackupOwner owner);

	/**
	 * Starts the backups of a member. Called again when the member was reopened. Does not
	 * block.
	 * @param source the data of the member
	 * @return the running backups, which are closed after the last write of the member
	 */
	@KvSpi
	Running start(BackupSource source);

	/** A backup in a temporary file. */
	@KvSpi
	interface Fetched extends AutoCloseable {

		/**
		 * Returns the snapshot.
		 * @return a file in etcd's format, whose revision is above all earlier ones
		 */
		Path file();

		/**
		 * Names the backup.
		 * @return the value for {@link BackupSource#restoredFrom()}
		 */
		String name();

		/**
		 * Describes the state for users.
		 * @return its revision and time
		 */
		String state();

		/** Deletes the file. */
		@Override
		void close();

	}

	/** The backups of a member that runs. Thread-safe. */
	@KvSpi
	interface Running extends AutoCloseable {

		/**
		 * Returns the current state. Does not block.
		 * @return the state
		 */
		KvBackupStatus status();

		/**
		 * Archives the changes and takes a snapshot now. Only works on the leader, and
		 * for one caller at a time. Does not block.
		 * @return the state when both are in the location. Completes on a thread of the
		 * backups, or fails with an exception whose message is for users
		 */
		CompletableFuture<KvBackupStatus> backUp();

		/** Saves the last changes and stops. Blocks for 15 seconds at most. */
		@Override
		void close();

	}

}
