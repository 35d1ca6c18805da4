package dev.kvserver.server.internal.service.watch;

import java.util.ArrayDeque;
import java.util.Deque;

import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Encodes events for watchers. An event caches its encoded previous value for the next
 * watcher, and this class limits the total size of these cached encodings. The limit is
 * needed because a previous value can be much larger than its event: a deletion has no
 * value of its own. The limit also covers the events created by
 * {@link WatchEvent#excessDeletion}. Loop thread.
 */
final class EventEncoder {

	private final long maxBytes;

	/** The events with an evictable cached encoding, the oldest first. */
	private final Deque<WatchEvent> keeping = new ArrayDeque<>();

	private long bytes;

	EventEncoder(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	/** See {@link WatchEvent#encoded}. The result stays the same until {@link #trim}. */
	byte[] encode(Watcher watcher, WatchEvent event, StoreView view) {
		int before = event.evictableBytes();
		byte[] encoded = event.encoded(watcher, view);
		int after = event.evictableBytes();
		if (before == 0 && after > 0) {
			this.keeping.add(event);
		}
		this.bytes += after - before;
		return encoded;
	}

	/** The length of the encoding. */
	int size(Watcher watcher, WatchEvent event, StoreView view) {
		byte[] pair = event.barePair(watcher);
		return (pair != null) ? StoredEventFormat.size(false, pair, null) : encode(watcher, event, view).length;
	}

	/**
	 * Writes the encoding at an index, and returns the index after it. That of a stored
	 * pair is not cached, since it would only be a second copy of the pair.
	 */
	int write(Watcher watcher, WatchEvent event, StoreView view, byte[] target, int at) {
		byte[] pair = event.barePair(watcher);
		if (pair != null) {
			return StoredEventFormat.write(false, pair, null, target, at);
		}
		byte[] encoded = encode(watcher, event, view);
		System.arraycopy(encoded, 0, target, at, encoded.length);
		return at + encoded.length;
	}

	/**
	 * Evicts the oldest cached encodings while their total size exceeds the limit. Must
	 * not be called while a response is being written.
	 */
	void trim() {
		while (this.bytes > this.maxBytes && this.keeping.size() > 1) {
			WatchEvent oldest = this.keeping.remove();
			this.bytes -= oldest.evictableBytes();
			oldest.evict();
		}
	}

	/** The number of events with an evictable cached encoding. */
	int keeping() {
		return this.keeping.size();
	}

}
