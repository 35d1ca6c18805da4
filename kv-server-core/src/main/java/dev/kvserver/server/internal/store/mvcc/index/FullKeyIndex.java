package dev.kvserver.server.internal.store.mvcc.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * A key's state that holds its own history, whereas a {@code Tombstone} refers to the
 * previous state. Every live key is represented by this class. A deleted key uses this
 * class only if a compaction has shortened its history or if the key was loaded from a
 * checkpoint.
 */
final class FullKeyIndex extends KeyIndex {

	/**
	 * If a key's history is larger than this, its memory estimate includes the larger
	 * array that the next put may allocate. The reserve is needed because one batch can
	 * grow the arrays of thousands of keys.
	 */
	private static final int LONG_HISTORY_BYTES = 2 << 10;

	private static final VarHandle VALUE;

	static {
		try {
			VALUE = MethodHandles.lookup().findVarHandle(FullKeyIndex.class, "value", byte[].class);
		}
		catch (ReflectiveOperationException ex) {
			throw new ExceptionInInitializerError(ex);
		}
	}

	/** The content of {@link #value} after a newer state has replaced this one. */
	private static final byte[] RETIRED = {};

	private final long createRevision;

	private final long version;

	private final long lease;

	private final long[] older;

	private final int olderCount;

	/**
	 * The combined size of the key and the value. This field takes no extra memory, since
	 * it fits into the object's padding.
	 */
	private final int dataBytes;

	private volatile byte @Nullable [] value;

	/**
	 * Set by readers of the value. The {@link ValueCache} sweep clears the flag, and
	 * evicts the value if the flag is still clear in the next round.
	 */
	private boolean used;

	FullKeyIndex(byte[] key, long modRevision, int sub, long createRevision, long version, long lease, int dataBytes,
			long[] older, int olderCount) {
		super(key, modRevision, sub);
		this.createRevision = createRevision;
		this.version = version;
		this.lease = lease;
		this.dataBytes = dataBytes;
		this.older = older;
		this.olderCount = olderCount;
	}

	/**
	 * Appends this state's latest change to the earlier changes, and returns the array
	 * for the next state to use.
	 */
	long[] appended() {
		int at = 2 * this.olderCount;
		long[] pairs = this.older;
		if (at == pairs.length) {
			pairs = Arrays.copyOf(pairs, Math.max(2, at + Math.max(2, at / 4 * 2)));
		}
		pairs[at] = modRevision();
		pairs[at + 1] = latestDetails();
		return pairs;
	}

	/** Returns a copy of this state without its {@code count} oldest changes. */
	FullKeyIndex withoutOldest(int count) {
		long[] left = Arrays.copyOfRange(this.older, 2 * count, 2 * this.olderCount);
		FullKeyIndex compacted = new FullKeyIndex(key(), modRevision(), sub(), this.createRevision, this.version,
				this.lease, this.dataBytes, left, left.length / 2);
		compacted.used = this.used;
		return compacted;
	}

	@Override
	FullKeyIndex full() {
		return this;
	}

	@Override
	public long older(int i) {
		return this.older[i];
	}

	@Override
	long olderHeapBytes() {
		long bytes = (this.older.length > 0) ? ARRAY_BYTES + (long) Long.BYTES * this.older.length : 0;
		return (bytes > LONG_HISTORY_BYTES) ? bytes * 5 / 2 : bytes;
	}

	@Override
	public boolean isLive() {
		return this.version != 0;
	}

	@Override
	public long createRevision() {
		return this.createRevision;
	}

	@Override
	public long version() {
		return this.version;
	}

	@Override
	public long lease() {
		return this.lease;
	}

	@Override
	public int dataBytes() {
		return this.dataBytes;
	}

	@Override
	public int olderCount() {
		return this.olderCount;
	}

	@Override
	byte @Nullable [] cachedValue() {
		byte[] bytes = peekValue();
		if (bytes != null && !this.used) {
			this.used = true;
		}
		return bytes;
	}

	@Override
	public byte @Nullable [] peekValue() {
		byte[] bytes = (byte[]) VALUE.getAcquire(this);
		return (bytes != RETIRED) ? bytes : null;
	}

	@Override
	boolean canCache() {
		return this.value == null;
	}

	@Override
	boolean fillValue(byte[] bytes) {
		return VALUE.compareAndSet(this, null, bytes);
	}

	@Override
	boolean dropValue(byte[] bytes) {
		return VALUE.compareAndSet(this, bytes, null);
	}

	@Override
	byte @Nullable [] retire() {
		byte[] bytes = (byte[]) VALUE.getAndSet(this, RETIRED);
		return (bytes != RETIRED) ? bytes : null;
	}

	@Override
	boolean takeSecondChance() {
		boolean had = this.used;
		this.used = false;
		return had;
	}

}
