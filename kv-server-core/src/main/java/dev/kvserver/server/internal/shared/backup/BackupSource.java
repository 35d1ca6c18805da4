package dev.kvserver.server.internal.shared.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Gives the backups access to the data of a running member. The member keeps its changes
 * until they are {@linkplain #release released}, but only within limits: a write never
 * waits for a backup.
 * <p>
 * Thread-safe. Methods do not block unless they say so. Methods that read from disk fail
 * once the member is closed.
 */
public interface BackupSource {

	/**
	 * Returns the server or cluster.
	 * @return its description
	 */
	BackupOwner owner();

	/**
	 * Returns the backup from which this member was just restored.
	 * @return a {@link BackupDriver.Fetched#name()}, {@code null} for none
	 */
	@Nullable String restoredFrom();

	/**
	 * Returns the writes that this member has applied.
	 * @return the history; {@code null} until the member serves
	 */
	@Nullable EpochHistory history();

	/**
	 * Blocks until this member has all committed writes.
	 * @throws java.util.concurrent.CancellationException if it has no majority
	 */
	void catchUp();

	/**
	 * Returns the term in which this member believes it is the leader.
	 * @return the term, 0 if it does not lead
	 */
	long leadingTerm();

	/**
	 * Returns the active format level, which is high enough for all changes that were
	 * opened before this call.
	 * @return the level, at least 1; it never decreases
	 */
	int formatLevel();

	/**
	 * Returns the current position.
	 * @return the position
	 */
	StorePosition position();

	/**
	 * Describes the changes after a position.
	 * @param after the position
	 * @return the description, {@code null} if there are none
	 */
	@Nullable Backlog backlog(StorePosition after);

	/**
	 * Opens the changes after a position. Blocks on the disk.
	 * @param after a position up to {@link #position()}
	 * @param maxBytes the approximate size limit for the changes
	 * @return the changes, to be closed; {@code null} if the member does not have all of
	 * them any more
	 */
	@Nullable Changes changes(StorePosition after, long maxBytes);

	/**
	 * Lets the member discard the changes up to a position.
	 * @param archived the position, which may be ahead of this member
	 */
	void release(StorePosition archived);

	/**
	 * Whether the {@linkplain #release release} of uploaded changes can wait for a later
	 * manifest. It cannot if a compaction may soon reach them.
	 * @return {@code true} if it can wait
	 */
	default boolean postponeRelease() {
		return false;
	}

	/**
	 * Whether a compaction has just begun to wait for a {@linkplain #release release}.
	 * @return {@code true} for a few seconds at most
	 */
	default boolean isAwaited() {
		return false;
	}

	/**
	 * Pins the current state. Blocks on the disk.
	 * @return the state, which should be closed promptly, since the space of deleted data
	 * is not freed while it is open
	 */
	State pin();

	/**
	 * Changes that wait for a backup.
	 *
	 * @param since when the first one was made, or when the member started
	 * @param bytes the approximate size of the waiting changes that were made since the
	 * member started
	 */
	record Backlog(Instant since, long bytes) {

	}

	/** Consecutive changes. Used by one thread. */
	interface Changes extends AutoCloseable {

		/**
		 * Returns when the changes were made: about ten positions for each second with
		 * changes.
		 * @return the positions in order, at least one; the changes end at the last
		 */
		List<TimedPosition> timedPositions();

		/**
		 * Reads the changes, which are in order within each table. Can only be called
		 * once. Blocks on the disk.
		 * @param consumer receives them
		 */
		void forEach(Consumer<StoredChange> consumer);

		@Override
		void close();

	}

	/** The state of the member at one position. Used by one thread. */
	interface State extends AutoCloseable {

		StorePosition position();

		/**
		 * Writes the state as {@code etcdctl snapshot save} does, and closes it. Blocks.
		 * @param target receives the file; is not closed
		 * @throws IOException if it cannot be written
		 * @throws java.util.concurrent.CancellationException if the thread is interrupted
		 */
		void writeSnapshot(OutputStream target) throws IOException;

		/**
		 * Hashes what clients read at the position. Blocks.
		 * @return the hash
		 * @throws java.util.concurrent.CancellationException if the thread is interrupted
		 */
		StateHash hash();

		@Override
		void close();

	}

}
