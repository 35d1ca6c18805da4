package dev.kvserver.server.internal.store.storage;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import dev.kvserver.api.Clock;

/**
 * Limits how fast RocksDB merges its files while nothing is waiting for the merge. After
 * a history compaction, RocksDB rewrites most of its files, and doing so at full speed
 * delays every sync of the log. The limit is lifted under heavy write load, while new
 * files pile up, and during a defragmentation. RocksDB's own tuning changes a limit in
 * steps of 5 %, which is too slow for a burst of writes. Thread-safe.
 */
final class RocksCompactionThrottle {

	/** The throttled rate in bytes per second. */
	static final long SLOW = 48 << 20;

	static final long UNLIMITED = 1L << 36;

	/**
	 * The number of bytes that the store may write per period before the limit is lifted.
	 */
	static final long MAX_THROTTLED_BYTES = 8 << 20;

	/** RocksDB begins to merge at 4 files in level 0, and slows down writes at 20. */
	static final int MAX_NEW_FILES = 8;

	private static final long PERIOD_NANOS = 1_000_000_000;

	private final LongConsumer limiter;

	private final LongSupplier newFiles;

	private final Clock clock;

	private long begin;

	private long bytes;

	private int defragmentations;

	private long rate = UNLIMITED;

	RocksCompactionThrottle(LongConsumer limiter, LongSupplier newFiles, Clock clock) {
		this.limiter = limiter;
		this.newFiles = newFiles;
		this.clock = clock;
		this.begin = clock.nanoTime();
	}

	/** Called before each write. */
	synchronized void writes(long size) {
		this.bytes += size;
		long now = this.clock.nanoTime();
		boolean busy = this.bytes > MAX_THROTTLED_BYTES;
		if (busy || now - this.begin >= PERIOD_NANOS) {
			limit((busy || this.defragmentations > 0 || this.newFiles.getAsLong() > MAX_NEW_FILES) ? UNLIMITED : SLOW);
			this.begin = now;
			this.bytes = 0;
		}
	}

	synchronized void beginDefragmentation() {
		this.defragmentations++;
		limit(UNLIMITED);
	}

	synchronized void endDefragmentation() {
		this.defragmentations--;
	}

	private void limit(long bytesPerSecond) {
		if (bytesPerSecond != this.rate) {
			this.rate = bytesPerSecond;
			this.limiter.accept(bytesPerSecond);
		}
	}

}
