package dev.kvserver.server.internal.store.mvcc.index;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * The stored form of the puts in the current batch, in order of revisions. Later requests
 * in the same batch read these puts from here, since the puts do not reach the storage
 * until the batch ends. Apply thread only.
 */
public final class StagedChanges implements ValueReader.Staged {

	private static final int CAPACITY_FIRST = 64;

	/** Arrays that have grown beyond this capacity are released after the batch. */
	private static final int MAX_CAPACITY_KEPT = 64 << 10;

	private long[] mains = new long[CAPACITY_FIRST];

	private long[] subs = new long[CAPACITY_FIRST];

	private byte[][] stored = new byte[CAPACITY_FIRST][];

	private int size;

	private long sizeBytes;

	private final Map<Revision, Supplier<byte[]>> copies = new HashMap<>();

	public void add(long main, long sub, byte[] bytes) {
		if (this.size == this.mains.length) {
			this.mains = Arrays.copyOf(this.mains, 2 * this.size);
			this.subs = Arrays.copyOf(this.subs, 2 * this.size);
			this.stored = Arrays.copyOf(this.stored, 2 * this.size);
		}
		this.mains[this.size] = main;
		this.subs[this.size] = sub;
		this.stored[this.size] = bytes;
		this.size++;
		this.sizeBytes += bytes.length;
	}

	/**
	 * Adds a put without keeping its stored form in memory. The stored form is encoded
	 * again for each read.
	 */
	public void addCopy(long main, long sub, Supplier<byte[]> encoder) {
		this.copies.put(new Revision(main, sub), encoder);
	}

	/** The size of the stored forms that are kept. */
	public long sizeBytes() {
		return this.sizeBytes;
	}

	public void clear() {
		if (capacity() > MAX_CAPACITY_KEPT) {
			this.mains = new long[CAPACITY_FIRST];
			this.subs = new long[CAPACITY_FIRST];
			this.stored = new byte[CAPACITY_FIRST][];
		}
		Arrays.fill(this.stored, 0, Math.min(this.size, capacity()), null);
		this.size = 0;
		this.sizeBytes = 0;
		this.copies.clear();
	}

	int capacity() {
		return this.mains.length;
	}

	@Override
	public byte @Nullable [] find(long main, long sub) {
		int low = 0;
		int high = this.size - 1;
		while (low <= high) {
			int mid = (low + high) >>> 1;
			int order = Long.compare(this.mains[mid], main);
			order = (order != 0) ? order : Long.compare(this.subs[mid], sub);
			if (order == 0) {
				return this.stored[mid];
			}
			if (order < 0) {
				low = mid + 1;
			}
			else {
				high = mid - 1;
			}
		}
		Supplier<byte[]> encoder = this.copies.get(new Revision(main, sub));
		return (encoder != null) ? encoder.get() : null;
	}

}
