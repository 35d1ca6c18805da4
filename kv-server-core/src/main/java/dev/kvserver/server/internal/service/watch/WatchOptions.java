package dev.kvserver.server.internal.service.watch;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;

/**
 * Limits of the watch loop.
 *
 * @param maxQueueRevisions the maximum number of revisions that wait for the loop;
 * further revisions are read from the store
 * @param maxQueueBytes the maximum size of events that wait for the loop, in bytes
 * @param maxHistoryEvents the maximum number of events kept in memory for watchers that
 * are slightly behind; older ones are read from the store
 * @param maxHistoryBytes the maximum size of these events in bytes
 * @param maxChunkRevisions the maximum number of revisions in one response to a watcher
 * that is behind
 * @param maxChunkBytes the approximate memory limit for the events that are read at once
 * for a watcher that is behind. An event takes about twice its size in memory. A single
 * revision may exceed the limit
 * @param maxResponseBytes the maximum encoded size of a response to a watcher that is
 * behind and does not accept fragments; a single revision may exceed it
 * @param maxBatchBytes the total size in bytes at which a stream's responses are flushed
 * before the end of the turn
 * @param fragmentBytes the encoded size in bytes at which a response is split, if the
 * watcher accepts fragments
 * @param progressIntervalNanos the interval of progress notifications in nanoseconds;
 * raised to 100 ms if lower
 * @param maxWatchersBytes the maximum number of bytes that a stream's watchers and their
 * keys may use; further watchers are rejected
 * @param maxWholeBytes the encoded size in bytes up to which a revision's events are held
 * in memory all at once for a watcher; larger revisions are read and sent in steps
 */
public record WatchOptions(int maxQueueRevisions, long maxQueueBytes, int maxHistoryEvents, long maxHistoryBytes,
		int maxChunkRevisions, int maxChunkBytes, int maxResponseBytes, int maxBatchBytes, int fragmentBytes,
		long progressIntervalNanos, long maxWatchersBytes, int maxWholeBytes) {

	/** The allowance for gRPC overhead that etcd adds to its request limit. */
	private static final int GRPC_OVERHEAD_BYTES = 512 * 1024;

	/** The default message size limit of grpc-java clients; grpc-go clients have none. */
	private static final int GRPC_MESSAGE_BYTES = 4 << 20;

	private static final long MIN_PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	/** Raises the interval to its minimum. */
	public WatchOptions {
		progressIntervalNanos = Math.max(progressIntervalNanos, MIN_PROGRESS_INTERVAL_NANOS);
	}

	/**
	 * Derives the limits from a memory plan. The queue and the history each get a third
	 * of the memory for events. The last third is for events that are read from the
	 * store, and for their previous values. New watchers are rejected before their stream
	 * uses enough memory to be evicted. A response may only use a fraction of the memory
	 * for responses, since it is copied several times.
	 * @param maxRequestBytes the maximum request size, on which the size of fragments
	 * depends
	 */
	public static WatchOptions of(MemoryPlan plan, int maxRequestBytes, long progressIntervalNanos) {
		long eventsBytes = plan.bytes(MemoryShare.EVENTS) / 3;
		// A revision that consists of a single put is never split.
		long minWholeBytes = Math.max(GRPC_MESSAGE_BYTES, 2L * maxRequestBytes + GRPC_OVERHEAD_BYTES);
		int wholeBytes = (int) Math.min(ResponseWriter.MAX_MESSAGE_BYTES,
				Math.max(minWholeBytes, plan.bytes(MemoryShare.RESPONSES) / 5));
		return new WatchOptions(8_192, eventsBytes, 10_000, eventsBytes, 1_000, (int) eventsBytes / 2,
				GRPC_MESSAGE_BYTES, 64 << 10, maxRequestBytes + GRPC_OVERHEAD_BYTES, progressIntervalNanos,
				plan.bytes(MemoryShare.OPEN) / 3 * 2, wholeBytes);
	}

}
