package dev.kvserver.server.internal.store.storage;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The state of all buckets at one time. When a key changes later, the pin keeps its
 * previous value. Keys that sort after the bucket's last pinned key are skipped, since
 * they did not exist when the pin was created. So a pin never needs more memory than the
 * state itself.
 */
final class MemoryPin implements Storage.Pinned {

	private final Object lock;

	private final Consumer<MemoryPin> onClose;

	private final Map<Bucket, PinnedBucket> buckets = new EnumMap<>(Bucket.class);

	/** Pins the state; called under the lock. */
	MemoryPin(Map<Bucket, ConcurrentNavigableMap<byte[], byte[]>> buckets, Object lock, Consumer<MemoryPin> onClose) {
		this.lock = lock;
		this.onClose = onClose;
		buckets.forEach((bucket, map) -> this.buckets.put(bucket, new PinnedBucket(map)));
	}

	/** Called by the writer, under the lock, with the previous value of a changed key. */
	void changed(Bucket bucket, byte[] key, byte @Nullable [] value) {
		PinnedBucket pinned = of(bucket);
		if (Arrays.compareUnsigned(key, pinned.end) < 0) {
			MemoryScan.keep(pinned.before, key, value);
		}
	}

	@Override
	public Storage.Scan scan(Bucket bucket) {
		PinnedBucket pinned = of(bucket);
		return new MemoryScan(pinned.map, pinned.end, this.lock, pinned.before);
	}

	private PinnedBucket of(Bucket bucket) {
		return requireNonNull(this.buckets.get(bucket));
	}

	@Override
	public void close() {
		synchronized (this.lock) {
			this.onClose.accept(this);
		}
	}

	/** One bucket: its present content, and the previous values of changed keys. */
	private static final class PinnedBucket {

		private final ConcurrentNavigableMap<byte[], byte[]> map;

		/** The exclusive end of the keys; empty if there were none. */
		private final byte[] end;

		private final TreeMap<byte[], byte[]> before = new TreeMap<>(Arrays::compareUnsigned);

		PinnedBucket(ConcurrentNavigableMap<byte[], byte[]> map) {
			this.map = map;
			byte[] last = map.isEmpty() ? null : map.lastKey();
			this.end = (last != null) ? Arrays.copyOf(last, last.length + 1) : new byte[0];
		}

	}

}
