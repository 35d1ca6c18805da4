package dev.kvserver.server.internal.service.watch;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Limits how much of the history is read at once. A revision is never split, so the last
 * one can exceed the limits.
 *
 * @param maxRevisions see {@link WatchOptions#maxChunkRevisions()}
 * @param maxBytes see {@link WatchOptions#maxChunkBytes()}
 */
record ChunkLimits(int maxRevisions, int maxBytes) {

	/**
	 * The size at which a read of many events ends. The garbage collector would have to
	 * copy a larger one, and live events would wait for it.
	 */
	private static final int ENOUGH_BYTES = 2 << 20;

	/** As in etcd, a few large events are sent together. */
	private static final int FEW_EVENTS = 16;

	/** Whether a read with this size and number of changes takes no further revision. */
	boolean isReached(long bytes, int changes) {
		return bytes >= this.maxBytes || (bytes >= ENOUGH_BYTES && changes >= FEW_EVENTS);
	}

	/** The size at which a read of small events ends. */
	int usualBytes() {
		return Math.min(this.maxBytes, ENOUGH_BYTES);
	}

	/** Each changed key is visited in each read, which must cost less than its events. */
	int usualKeys() {
		return this.maxRevisions;
	}

	/**
	 * Creates the event for a stored change.
	 * @param pair the encoded key-value pair, or {@code null} for a deletion
	 * @param bytes the size of the read so far
	 */
	WatchEvent event(long revision, byte[] key, byte @Nullable [] pair, long bytes, StoreView view) {
		return (pair == null && bytes > this.maxBytes) ? WatchEvent.excessDeletion(revision, key, view)
				: WatchEvent.stored(revision, key, pair);
	}

}
