package dev.kvserver.server.internal.replication.log;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the size of the log, on a dedicated thread. This agent flushes the store and
 * truncates the log when a segment is full, or when the log exceeds a limit in
 * {@link KvServerOptions}. Only then does it prepare the next segment, so that the log
 * takes the space of two segments.
 * <p>
 * If the store cannot be flushed, {@link #doWork()} throws, which ends the loop. If a
 * segment cannot be prepared, the agent just retries, since the log may not need that
 * segment.
 */
public final class LogRetention implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(LogRetention.class);

	private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	/**
	 * The idle time after a failure. It is longer than usual, because the disk is
	 * probably full.
	 */
	private static final long IDLE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final SegmentLog log;

	private final Storage storage;

	private final LongSupplier storedIndex;

	/** The first segments are too small to be worth a flush. */
	private final long minBytes;

	private final KvServerOptions options;

	/** The stored index at the last flush; 0 before the first one. */
	private long flushedIndex;

	private boolean unprepared;

	/**
	 * Creates the agent.
	 * @param log the log
	 * @param storage the store that the log's entries are applied to
	 * @param storedIndex returns the index of the last entry that was written to the
	 * store
	 * @param segmentBytes the size that segments grow to
	 * @param options the limits on log entries and log files, which can trigger an
	 * earlier flush
	 */
	public LogRetention(SegmentLog log, Storage storage, LongSupplier storedIndex, long segmentBytes,
			KvServerOptions options) {
		this.log = log;
		this.storage = storage;
		this.storedIndex = storedIndex;
		this.minBytes = segmentBytes / 2;
		this.options = options;
	}

	@Override
	public int doWork() {
		// Read the index before the flush, so that the flush covers it.
		long index = this.storedIndex.getAsLong();
		boolean due = (this.log.appendedBytes() >= this.minBytes && this.log.hasFileBefore(index + 1))
				|| exceedsLimit(index - this.flushedIndex);
		if (due) {
			this.storage.flush();
			this.log.truncateBefore(index + 1);
			this.flushedIndex = index;
		}
		prepare();
		return due ? 1 : 0;
	}

	private boolean exceedsLimit(long entries) {
		int maxEntries = this.options.maxLogEntries();
		int maxFiles = this.options.maxLogFiles();
		return (maxEntries > 0 && entries >= maxEntries)
				|| (maxFiles > 0 && entries > 0 && this.log.fileCount() > maxFiles);
	}

	private void prepare() {
		try {
			this.log.prepare();
			this.unprepared = false;
		}
		catch (StorageException ex) {
			if (!this.unprepared) {
				logger.warn("Failed to prepare the next segment of the log. This is retried", ex);
			}
			this.unprepared = true;
		}
	}

	@Override
	public long idleNanos() {
		return this.unprepared ? IDLE_AFTER_FAILURE_NANOS : IDLE_NANOS;
	}

}
