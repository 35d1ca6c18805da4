package dev.kvserver.server.internal.replication.log;

import java.util.List;

import dev.kvserver.server.internal.support.metrics.LogMetrics;

/**
 * The write-ahead log: entries with consecutive indexes. One thread appends; the getters
 * may be called by any thread.
 * <p>
 * A failed append is final: the log is then unusable, and later appends throw. Entries of
 * the failed append may or may not exist after a restart.
 */
public interface Log extends AutoCloseable {

	/** The index of the first entry. */
	long FIRST_INDEX = 1;

	/** The term of a server's first run. */
	long FIRST_TERM = 2;

	/**
	 * The term of new entries. It increases with each startup.
	 * @return the term, at least {@link #FIRST_TERM}
	 */
	long term();

	/**
	 * The index of the last entry.
	 * @return the index; {@code FIRST_INDEX - 1} if there has never been an entry
	 */
	long lastIndex();

	/**
	 * Appends entries and makes them durable with one sync. If syncs are deferred to
	 * {@link SegmentLog#sync()}, the entries survive a process crash as soon as this
	 * method returns, but survive a power failure only after the next sync. Blocks.
	 * @param batch at least one entry; indexes follow {@link #lastIndex()} without a gap,
	 * terms are {@link #term()}
	 * @throws dev.kvserver.server.failure.StorageException if the disk fails
	 */
	void append(List<LogEntry> batch);

	/**
	 * Replays the entries that were found at startup, in order, in batches of limited
	 * size, and without completions. Must be called before the first append. Blocks.
	 * @param afterIndex the index up to which the store has durably applied entries; the
	 * replay starts after this index
	 * @param sink receives the entries
	 * @throws dev.kvserver.server.failure.StorageException if the disk fails or segments
	 * are missing. Segments are missing if the log begins after {@code afterIndex + 1} or
	 * ends before {@code afterIndex}
	 */
	void replay(long afterIndex, CommitSink sink);

	/**
	 * The metrics of this log.
	 * @return the metrics; all 0 for a log in memory
	 */
	LogMetrics metrics();

	@Override
	void close();

}
