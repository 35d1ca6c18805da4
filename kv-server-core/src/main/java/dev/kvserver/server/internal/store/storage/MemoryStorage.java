package dev.kvserver.server.internal.store.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.support.memory.MemoryAccount;

/**
 * A store on the heap, without durability.
 * <p>
 * Single reads take no lock. Callers read immutable revisions, so they need no
 * consistency across keys. A scan sees the data as it was when the scan was opened: it
 * fetches chunks under the writer's lock, and while it is open, the writer saves the
 * previous value of each changed key that the scan has not reached. So the cost for
 * writers does not depend on the size of the bucket.
 */
public final class MemoryStorage implements Storage {

	/** The estimated overhead per entry: the map entry and the array headers. */
	public static final int OVERHEAD_BYTES = 96;

	private final Map<Bucket, ConcurrentNavigableMap<byte[], byte[]>> buckets = new EnumMap<>(Bucket.class);

	private final Object lock = new Object();

	private final List<MemoryScan> openScans = new ArrayList<>();

	private final List<MemoryPin> pins = new ArrayList<>();

	private final AtomicLong sizeBytes = new AtomicLong();

	/** The heap that large values leave unused in their garbage collector regions. */
	private final AtomicLong unusedBytes = new AtomicLong();

	/** The batch that is being written, or that has failed half-way. */
	private @Nullable MemoryWriteBatch unfinished;

	/**
	 * Creates an empty store.
	 */
	public MemoryStorage() {
		for (Bucket bucket : Bucket.values()) {
			this.buckets.put(bucket, new ConcurrentSkipListMap<>(Arrays::compareUnsigned));
		}
	}

	@Override
	public byte @Nullable [] get(Bucket bucket, byte[] key) {
		return bucket(bucket).get(key);
	}

	@Override
	public Scan scan(Bucket bucket, byte[] from, byte @Nullable [] end) {
		synchronized (this.lock) {
			MemoryScan scan = new MemoryScan(bucket(bucket), from, end, this.lock, this.openScans::remove);
			this.openScans.add(scan);
			return scan;
		}
	}

	@Override
	public Pinned pin() {
		synchronized (this.lock) {
			MemoryPin pin = new MemoryPin(this.buckets, this.lock, this.pins::remove);
			this.pins.add(pin);
			return pin;
		}
	}

	@Override
	public WriteBatch newBatch() {
		return new MemoryWriteBatch();
	}

	@Override
	public void write(WriteBatch batch) {
		synchronized (this.lock) {
			write((MemoryWriteBatch) batch);
		}
	}

	private void write(MemoryWriteBatch changes) {
		this.unfinished = changes;
		long grown = 0;
		try {
			for (int i = 0; i < changes.count(); i++) {
				grown += apply(changes.bucket(i), changes.key(i), changes.value(i));
			}
		}
		finally {
			this.sizeBytes.addAndGet(grown);
		}
		this.unfinished = null;
	}

	/**
	 * Makes the store usable by another engine after the previous one has failed.
	 * Discards scans and pins, and completes a write that has failed half-way for lack of
	 * memory. This is a no-op for a new store.
	 */
	public void resume() {
		synchronized (this.lock) {
			this.openScans.clear();
			this.pins.clear();
			MemoryWriteBatch begun = this.unfinished;
			if (begun != null) {
				write(begun);
			}
		}
	}

	private long apply(Bucket bucket, byte[] key, byte @Nullable [] value) {
		ConcurrentNavigableMap<byte[], byte[]> map = bucket(bucket);
		byte[] before = (value != null) ? map.put(key, value) : map.remove(key);
		for (int i = 0; i < this.openScans.size(); i++) {
			this.openScans.get(i).changed(map, key, before);
		}
		for (int i = 0; i < this.pins.size(); i++) {
			this.pins.get(i).changed(bucket, key, before);
		}
		long unused = unusedBytes(value) - unusedBytes(before);
		if (unused != 0) {
			this.unusedBytes.addAndGet(unused);
		}
		long grown = (value != null) ? OVERHEAD_BYTES + key.length + value.length : 0;
		return (before != null) ? grown - OVERHEAD_BYTES - key.length - before.length : grown;
	}

	private static long unusedBytes(byte @Nullable [] value) {
		return (value != null) ? MemoryAccount.arrayBytes(value.length) - value.length : 0;
	}

	@Override
	public void flush() {
		// Nothing is durable.
	}

	@Override
	public long sizeBytes() {
		return this.sizeBytes.get();
	}

	@Override
	public long heapBytes() {
		return this.sizeBytes.get() + this.unusedBytes.get();
	}

	@Override
	public boolean isInHeap() {
		return true;
	}

	/** Returns the heap for an entry whose key and value have the given total size. */
	public static long heapBytesOf(int sizeBytes) {
		return OVERHEAD_BYTES + MemoryAccount.arrayBytes(sizeBytes);
	}

	@Override
	public void close() {
		for (ConcurrentNavigableMap<byte[], byte[]> map : this.buckets.values()) {
			map.clear();
		}
	}

	private ConcurrentNavigableMap<byte[], byte[]> bucket(Bucket bucket) {
		ConcurrentNavigableMap<byte[], byte[]> map = this.buckets.get(bucket);
		if (map == null) {
			throw new IllegalArgumentException("bucket: " + bucket);
		}
		return map;
	}

}
