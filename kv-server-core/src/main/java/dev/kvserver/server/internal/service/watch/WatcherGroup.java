package dev.kvserver.server.internal.service.watch;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * All watchers by range, synced or not. A watcher remains here from its creation to its
 * end, so falling behind and catching up are cheap.
 */
final class WatcherGroup {

	private final RangeIndex<RangeWatchers> index = new RangeIndex<>();

	private int size;

	private final AtomicLong bytes = new AtomicLong();

	void add(Watcher watcher) {
		KeyRange range = watcher.range();
		RangeWatchers watchers = this.index.get(range);
		if (watchers == null) {
			watchers = new RangeWatchers();
			this.index.put(range, watchers);
		}
		watchers.add(watcher);
		this.size++;
		this.bytes.addAndGet(Watcher.heapBytes(range));
	}

	void remove(Watcher watcher) {
		KeyRange range = watcher.range();
		RangeWatchers watchers = this.index.get(range);
		if (watchers == null) {
			throw new IllegalStateException("watched: " + range + " (expected: a watcher on it)");
		}
		watchers.remove(watcher);
		this.size--;
		this.bytes.addAndGet(-Watcher.heapBytes(range));
		if (watchers.size() == 0) {
			this.index.remove(range);
		}
	}

	/** Calls the consumer with the watchers of each range that contains the key. */
	void match(byte[] key, Consumer<RangeWatchers> consumer) {
		this.index.match(key, consumer);
	}

	int size() {
		return this.size;
	}

	/** The approximate memory use of all watchers. Any thread. */
	long bytes() {
		return this.bytes.get();
	}

	boolean isEmpty() {
		return this.size == 0 && this.index.isEmpty();
	}

}
