package dev.kvserver.server.internal.store.mvcc.index;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the size of the values that are cached in the index. It uses the clock
 * algorithm: a hand moves over the keys and drops values that were not read since its
 * last round. A written value is only cached if the key's previous value was cached,
 * since most values are never read and would only increase the work of the garbage
 * collector.
 * <p>
 * Space is reserved before a value is cached, so the limit is never exceeded. The apply
 * thread moves the hand after each batch if the cache is nearly full. A reader advances
 * the hand by a few keys if the cache is full. The hand only visits published trees, not
 * the changes of the current batch.
 */
public final class ValueCache {

	private static final int KEYS_PER_COMMIT = 2_000;

	/**
	 * The number of extra keys that a sweep visits for each change in a batch, so that
	 * eviction keeps up with large batches.
	 */
	private static final int KEYS_PER_CHANGE = 4;

	private static final int KEYS_PER_MISS = 32;

	private static final int ARRAY_HEADER_BYTES = 16;

	private final long maxBytes;

	private volatile LongSupplier freeBytes = () -> Long.MAX_VALUE;

	/** The current limit, at most {@link #maxBytes}. */
	private volatile long limit;

	private final AtomicLong bytes = new AtomicLong();

	/** Held by the thread that advances the hand of the CLOCK eviction algorithm. */
	private final AtomicBoolean sweeping = new AtomicBoolean();

	private byte[] hand = {};

	private volatile TreeIndex published = TreeIndex.empty();

	public ValueCache(long maxBytes) {
		this.maxBytes = maxBytes;
		this.limit = maxBytes;
	}

	/**
	 * Sets the supplier of an additional, dynamic limit. If the cache exceeds that limit,
	 * values are evicted gradually.
	 */
	public void limit(LongSupplier freeBytes) {
		this.freeBytes = freeBytes;
	}

	/** Caches the value of a new state, if there is space. */
	public void added(KeyIndex key, byte[] value) {
		if (admits(value) && reserve(value) && !key.fillValue(value)) {
			release(value);
		}
	}

	/** Caches a value that was read from the storage, if there is space. Any thread. */
	void fill(KeyIndex key, byte[] value) {
		if (!admits(value)) {
			return;
		}
		if (!reserve(value)) {
			sweep(KEYS_PER_MISS);
			return;
		}
		if (!key.fillValue(value)) {
			release(value);
		}
	}

	/** Drops the value of a state that has been replaced. */
	void retire(KeyIndex replaced) {
		byte[] value = replaced.retire();
		if (value != null) {
			release(value);
		}
	}

	/**
	 * Moves the cached value from a replaced state to its successor, which has the same
	 * latest change.
	 */
	void move(KeyIndex replaced, KeyIndex by) {
		byte[] value = replaced.retire();
		if (value != null && !by.fillValue(value)) {
			release(value);
		}
	}

	/**
	 * Drops unused values if the cache is nearly full. Apply thread, after each batch.
	 */
	public void published(TreeIndex tree, int changes) {
		this.published = tree;
		this.limit = Math.min(this.maxBytes, this.freeBytes.getAsLong());
		if (this.bytes.get() > this.limit - this.limit / 16) {
			sweep(KEYS_PER_COMMIT + KEYS_PER_CHANGE * changes);
		}
	}

	/** Runs a CLOCK eviction sweep, unless another thread is running one. */
	private void sweep(int maxKeys) {
		if (!this.sweeping.compareAndSet(false, true)) {
			return;
		}
		try {
			moveHand(maxKeys);
		}
		finally {
			// Clear the flag even after an OutOfMemoryError, or eviction would stop
			// forever.
			this.sweeping.set(false);
		}
	}

	private void moveHand(int maxKeys) {
		TreeIndex.Cursor cursor = this.published.liveCursor(this.hand);
		KeyIndex key = null;
		for (int i = 0; i < maxKeys; i++) {
			key = cursor.next();
			if (key == null) {
				break;
			}
			byte[] value = key.peekValue();
			if (value != null && !key.takeSecondChance() && key.dropValue(value)) {
				release(value);
			}
		}
		this.hand = (key != null) ? Arrays.copyOf(key.key(), key.key().length + 1) : new byte[0];
	}

	private boolean admits(byte[] value) {
		return cost(value) <= this.limit / 64;
	}

	private boolean reserve(byte[] value) {
		if (this.bytes.addAndGet(cost(value)) <= this.limit) {
			return true;
		}
		release(value);
		return false;
	}

	private void release(byte[] value) {
		this.bytes.addAndGet(-cost(value));
	}

	/** The memory use of a value. */
	public static int cost(byte[] value) {
		return (ARRAY_HEADER_BYTES + value.length + 7) & ~7;
	}

	public long bytes() {
		return this.bytes.get();
	}

	public long maxBytes() {
		return this.maxBytes;
	}

}
