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

	/** The term of the first start. */
	long FIRST_TERM = 2;

	/**
	 * The term of new entries. It increases with each start.
	 * @return the term, at least {@link #FIRST_TERM}
	 */
	long term();

	/**
	 * The index of the last entry.
	 * @return the index; {@code FIRST_INDEX - 1} if there has never been an entry
	 */
	long lastIndex();

	/**
	 * Appends entries and makes them durable with one sync. If the log was opened with
	 * syncs left to {@link SegmentLog#sync()}, entries survive a kill of the process
	 * immediately, but a power failure only after that call. Blocks.
	 * @param batch at least one entry; indexes follow {@link #lastIndex()} without a gap,
	 * terms are {@link #term()}
	 * @throws dev.kvserver.server.failure.StorageException if the disk fails
	 */
	void append(List<LogEntry> batch);

	/**
	 * Replays the entries that were found at the start, in order, in batches of limited
	 * size, and without completions. Must be called before the first append. Blocks.
	 * @param afterIndex the last index to skip, up to which the store has applied entries
	 * durably
	 * @param sink receives the entries
	 * @throws dev.kvserver.server.failure.StorageException if the disk fails, or if the
	 * log begins after or ends before {@code afterIndex}, which means that segments are
	 * missing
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
