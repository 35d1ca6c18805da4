package dev.kvserver.server.internal.service.watch;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;

/**
 * Limits of the watch loop.
 *
 * @param maxQueueRevisions the maximum number of revisions that wait for the loop; others
 * are read from the store
 * @param maxQueueBytes the maximum size of events that wait for the loop, in bytes
 * @param maxHistoryEvents the maximum number of events kept in memory for watchers that
 * are slightly behind; older ones are read from the store
 * @param maxHistoryBytes the maximum size of these events in bytes
 * @param maxChunkRevisions the maximum number of revisions in one response to a watcher
 * that is behind
 * @param maxChunkBytes the approximate memory for events that are read for it at once,
 * about two bytes for each byte of an event; a single revision may exceed it
 * @param maxResponseBytes the maximum encoded size of a response to a watcher that is
 * behind and does not accept fragments; a single revision may exceed it
 * @param maxBatchBytes responses of a stream of this total size in bytes are sent before
 * the end of the turn
 * @param fragmentBytes the encoded size in bytes from which a response is split, if the
 * watcher accepts fragments
 * @param progressIntervalNanos the interval of progress notifications in nanoseconds;
 * raised to 100 ms if lower
 * @param maxWatchersBytes the maximum memory use of the watchers of a stream in bytes,
 * including their keys; further ones are rejected
 * @param maxWholeBytes the maximum encoded size in bytes of a watcher's events of one
 * revision that are in memory at once; larger ones are read and sent in steps
 */
public record WatchOptions(int maxQueueRevisions, long maxQueueBytes, int maxHistoryEvents, long maxHistoryBytes,
		int maxChunkRevisions, int maxChunkBytes, int maxResponseBytes, int maxBatchBytes, int fragmentBytes,
		long progressIntervalNanos, long maxWatchersBytes, int maxWholeBytes) {

	/** etcd adds this to its request limit for the overhead of gRPC. */
	private static final int GRPC_OVERHEAD_BYTES = 512 * 1024;

	/** The default limit of grpc-java's clients; grpc-go's have none. */
	private static final int GRPC_MESSAGE_BYTES = 4 << 20;

	private static final long MIN_PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	/** Raises the interval to its minimum. */
	public WatchOptions {
		progressIntervalNanos = Math.max(progressIntervalNanos, MIN_PROGRESS_INTERVAL_NANOS);
	}

	/**
	 * The limits within a plan, with etcd's maximum request size of 1.5 MiB. The queue
	 * and the history each get a third of the memory for events; the events that are read
	 * and their previous values share the rest. Watchers are refused before their stream
	 * would be evicted. A response exists in several copies.
	 */
	public static WatchOptions of(MemoryPlan plan) {
		long eventsBytes = plan.bytes(MemoryShare.EVENTS) / 3;
		return new WatchOptions(8_192, eventsBytes, 10_000, eventsBytes, 1_000, (int) eventsBytes / 2,
				GRPC_MESSAGE_BYTES, 64 << 10, 1536 * 1024 + GRPC_OVERHEAD_BYTES, TimeUnit.MINUTES.toNanos(10),
				plan.bytes(MemoryShare.OPEN) / 3 * 2, (int) Math.min(ResponseWriter.MAX_MESSAGE_BYTES,
						Math.max(GRPC_MESSAGE_BYTES, plan.bytes(MemoryShare.RESPONSES) / 5)));
	}

	/** Changes the maximum request size, on which the size of fragments depends. */
	public WatchOptions withMaxRequestBytes(int maxRequestBytes) {
		// The revision of one put is never split.
		int wholeBytes = (int) Math.min(ResponseWriter.MAX_MESSAGE_BYTES,
				Math.max(this.maxWholeBytes, 2L * maxRequestBytes + GRPC_OVERHEAD_BYTES));
		return new WatchOptions(this.maxQueueRevisions, this.maxQueueBytes, this.maxHistoryEvents, this.maxHistoryBytes,
				this.maxChunkRevisions, this.maxChunkBytes, this.maxResponseBytes, this.maxBatchBytes,
				maxRequestBytes + GRPC_OVERHEAD_BYTES, this.progressIntervalNanos, this.maxWatchersBytes, wholeBytes);
	}

	/**
	 * Changes the interval of progress notifications.
	 * @param nanos the interval in nanoseconds
	 * @return new options
	 */
	public WatchOptions withProgressInterval(long nanos) {
		return new WatchOptions(this.maxQueueRevisions, this.maxQueueBytes, this.maxHistoryEvents, this.maxHistoryBytes,
				this.maxChunkRevisions, this.maxChunkBytes, this.maxResponseBytes, this.maxBatchBytes,
				this.fragmentBytes, nanos, this.maxWatchersBytes, this.maxWholeBytes);
	}

}
