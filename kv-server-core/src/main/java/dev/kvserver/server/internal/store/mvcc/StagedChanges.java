package dev.kvserver.server.internal.store.mvcc;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * The stored form of all changes in the current batch, in order of revisions. Requests of
 * the same batch read earlier changes here, since the storage only gets them at the end
 * of the batch. Apply thread only.
 */
final class StagedChanges implements Values.Staged {

	private static final byte[] NOTHING = {};

	private static final int CAPACITY_FIRST = 64;

	/** A larger capacity is released after the batch. */
	private static final int CAPACITY_KEPT_MAX = 64 << 10;

	private long[] mains = new long[CAPACITY_FIRST];

	private long[] subs = new long[CAPACITY_FIRST];

	private byte[][] stored = new byte[CAPACITY_FIRST][];

	private int size;

	void add(long main, long sub, byte[] bytes) {
		if (this.size == this.mains.length) {
			this.mains = Arrays.copyOf(this.mains, 2 * this.size);
			this.subs = Arrays.copyOf(this.subs, 2 * this.size);
			this.stored = Arrays.copyOf(this.stored, 2 * this.size);
		}
		this.mains[this.size] = main;
		this.subs[this.size] = sub;
		this.stored[this.size] = bytes;
		this.size++;
	}

	/** Adds a deletion, which only counts and is never read. */
	void addDeletion(long main, long sub) {
		add(main, sub, NOTHING);
	}

	int size() {
		return this.size;
	}

	void clear() {
		if (capacity() > CAPACITY_KEPT_MAX) {
			this.mains = new long[CAPACITY_FIRST];
			this.subs = new long[CAPACITY_FIRST];
			this.stored = new byte[CAPACITY_FIRST][];
		}
		Arrays.fill(this.stored, 0, Math.min(this.size, capacity()), null);
		this.size = 0;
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
		return null;
	}

}
