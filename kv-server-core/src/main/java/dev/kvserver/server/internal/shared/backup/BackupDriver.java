package dev.kvserver.server.internal.shared.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.report.KvBackupStatus;
import org.jspecify.annotations.Nullable;

/**
 * The backup settings, together with the operations that a server performs on the backup
 * location. A server's options may hold a driver instead of plain settings, which is how
 * the starter delays its backups.
 */
public interface BackupDriver extends KvBackup {

	/** Returns the driver for the backups in the options of a server. */
	static BackupDriver of(KvBackup backup) {
		if (backup instanceof BackupDriver driver) {
			return driver;
		}
		return ServiceLoader.load(Provider.class, backup.getClass().getClassLoader())
			.findFirst()
			.orElseThrow(() -> new IllegalStateException(
					"Backups need dev.kvserver:kv-backup, with its files in META-INF/services"))
			.driver(backup);
	}

	/**
	 * Reads the timeline heads at the backup location. Blocks, and can be interrupted.
	 * @return an empty list if there is no backup, and several heads if histories have
	 * diverged
	 * @throws RuntimeException if the location cannot be read
	 */
	List<TimelineHead> heads();

	/**
	 * Asks the servers that own the backup location to show that they are alive. Blocks.
	 * @param asking the server that asks
	 * @throws RuntimeException if the location cannot be written
	 */
	void probe(BackupOwner asking);

	/**
	 * Turns the newest backup into a snapshot file. Blocks, and can be interrupted.
	 * @param owner the server that has no data
	 * @return the file, to be closed; {@code null} only if it is certain that there is no
	 * backup
	 * @throws RestoreException if the backups cannot be reached or used
	 */
	@Nullable Fetched fetch(BackupOwner owner);

	/**
	 * Starts the backups of a member. Called again when the member was reopened. Does not
	 * block.
	 * @param source the data of the member
	 * @return the running backups, which are closed after the last write of the member
	 */
	Running start(BackupSource source);

	/** A backup in a temporary file. */
	interface Fetched extends AutoCloseable {

		/**
		 * Returns the snapshot.
		 * @return a file in etcd's format, whose revision is higher than all earlier
		 * revisions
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

	/** The backups of a running member. Thread-safe. */
	interface Running extends AutoCloseable {

		/**
		 * Returns the current state. Does not block.
		 * @return the state
		 */
		KvBackupStatus status();

		/**
		 * Archives the changes and takes a snapshot now. Only works on the leader, and
		 * for one caller at a time. Does not block.
		 * @return the state once the changes and the snapshot are stored at the backup
		 * location. Completes on a backup thread, or fails with an exception whose
		 * message is meant for users
		 */
		CompletableFuture<KvBackupStatus> backUp();

		/** Saves the last changes and stops. Blocks for 15 seconds at most. */
		@Override
		void close();

	}

	/** Implemented by {@code kv-backup}, on which the core does not depend. */
	interface Provider {

		BackupDriver driver(KvBackup backup);

	}

}
