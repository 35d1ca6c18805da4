package dev.kvserver.server.internal.store.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The index entry of one key: its latest change in full, and the revisions of earlier
 * changes. Corresponds to etcd's {@code keyIndex}, but is immutable, so that a reader of
 * an older index keeps seeing the state of its revision.
 * <p>
 * Earlier changes are pairs of longs in an array that successive states share. A state
 * only reads its own {@code olderCount} pairs, and only the newest state appends to the
 * array. So a put on a key with a thousand revisions adds 16 bytes and copies nothing.
 * The second long has the sub revision, the size of the value and the mark of a
 * tombstone. An example, after put(2) put(5) delete(7) put(9): <pre>
 * older      (2,0) (5,0) (7,0)x        x marks a tombstone
 * latest     (9,0)  create 9, version 1
 * compact(5) ->  older (5,0) (7,0)x    the newest at or below 5 stays
 * compact(7) ->  older (7,0)x          a tombstone exactly at the revision stays
 * compact(8) ->  older empty
 * </pre> The value is a cache of the stored value of the latest change. It may be dropped
 * and loaded again at any time, since the value of a revision never changes.
 */
public final class KeyIndex {

	private static final VarHandle VALUE;

	static {
		try {
			VALUE = MethodHandles.lookup().findVarHandle(KeyIndex.class, "value", byte[].class);
		}
		catch (ReflectiveOperationException ex) {
			throw new ExceptionInInitializerError(ex);
		}
	}

	/** The content of {@link #value} after a newer state has replaced this one. */
	private static final byte[] RETIRED = {};

	/** The bits of a pair's second number below the size of the value. */
	private static final int SUB_BITS = 31;

	private static final long TOMBSTONE = 1L << 62;

	/** What a typical stored change has besides key and value: revisions and lengths. */
	private static final int CHANGE_BYTES = 40;

	/** The size of this object and of its reference in the tree. */
	static final int OBJECT_BYTES = 72 + 8;

	private static final int ARRAY_BYTES = 16;

	/** The size of an entry in the key set of a lease. */
	private static final int LEASE_BYTES = 64;

	private static final long[] NONE = {};

	private final byte[] key;

	private final long modRevision;

	private final long createRevision;

	private final long version;

	private final long lease;

	private final long[] older;

	private final int sub;

	private final int olderCount;

	/** The size of key and value. Fits into the padding of the object. */
	private final int dataBytes;

	@SuppressWarnings("UnusedVariable") // accessed through VALUE
	private volatile byte @Nullable [] value;

	/**
	 * Set by readers. {@link ValueCache} clears it and drops the value in its next round.
	 */
	private boolean used;

	private KeyIndex(byte[] key, long modRevision, int sub, long createRevision, long version, long lease,
			int dataBytes, long[] older, int olderCount) {
		this.key = key;
		this.modRevision = modRevision;
		this.sub = sub;
		this.createRevision = createRevision;
		this.version = version;
		this.lease = lease;
		this.dataBytes = dataBytes;
		this.older = older;
		this.olderCount = olderCount;
	}

	/**
	 * The first state of a key: its creation, or the oldest stored change when loading.
	 */
	static KeyIndex first(byte[] key, long modRevision, int sub, long createRevision, long version, long lease,
			int valueBytes) {
		return restored(key, modRevision, sub, createRevision, version, lease, valueBytes, NONE);
	}

	/** A state from a checkpoint; version 0 is a tombstone. */
	static KeyIndex restored(byte[] key, long modRevision, int sub, long createRevision, long version, long lease,
			int valueBytes, long[] older) {
		return new KeyIndex(key, modRevision, sub, createRevision, version, lease,
				(version != 0) ? key.length + valueBytes : 0, older, older.length / 2);
	}

	/**
	 * An earlier state of a key, for reading an earlier revision. {@code stored} may be
	 * empty if only the revision is needed. Such a state never caches a value.
	 */
	static KeyIndex earlier(byte[] key, Revision at, KeyValue stored) {
		KeyIndex earlier = restored(key, at.main(), (int) at.sub(), stored.getCreateRevision(),
				Math.max(1, stored.getVersion()), stored.getLease(), stored.getValue().size(), NONE);
		earlier.retire();
		return earlier;
	}

	/** The state after a put at {@code (main, sub)}. */
	KeyIndex put(long main, int sub, long lease, int valueBytes) {
		return storedPut(main, sub, isLive() ? this.createRevision : main, this.version + 1, lease, valueBytes);
	}

	/**
	 * The state after a put that was loaded from the storage. Earlier changes may have
	 * been compacted.
	 */
	KeyIndex storedPut(long main, int sub, long createRevision, long version, long lease, int valueBytes) {
		return new KeyIndex(this.key, main, sub, createRevision, version, lease, this.key.length + valueBytes,
				appended(), this.olderCount + 1);
	}

	/** The state after a delete at {@code (main, sub)}. */
	KeyIndex delete(long main, int sub) {
		return new KeyIndex(this.key, main, sub, 0, 0, 0, 0, appended(), this.olderCount + 1);
	}

	private long[] appended() {
		int at = 2 * this.olderCount;
		long[] pairs = this.older;
		if (at == pairs.length) {
			pairs = Arrays.copyOf(pairs, Math.max(2, at + Math.max(2, at / 4 * 2)));
		}
		pairs[at] = this.modRevision;
		pairs[at + 1] = isLive() ? this.sub | (long) valueBytes() << SUB_BITS : this.sub | TOMBSTONE;
		return pairs;
	}

	/**
	 * The state after a compaction at {@code revision}, or {@code null} if nothing is
	 * left.
	 */
	@Nullable KeyIndex compact(long revision) {
		int keepFrom = countCompactable(revision);
		if (keepFrom == 0) {
			return this;
		}
		if (keepFrom > this.olderCount) {
			return null;
		}
		long[] left = Arrays.copyOfRange(this.older, 2 * keepFrom, 2 * this.olderCount);
		KeyIndex compacted = new KeyIndex(this.key, this.modRevision, this.sub, this.createRevision, this.version,
				this.lease, this.dataBytes, left, left.length / 2);
		compacted.used = this.used;
		return compacted;
	}

	/**
	 * The number of changes, oldest first, that {@link #compact} at {@code revision}
	 * removes.
	 */
	int countCompactable(long revision) {
		if (this.olderCount == 0 && isLive()) {
			return 0;
		}
		int newest = newestAtOrBelow(revision);
		if (newest < 0) {
			return 0;
		}
		return (isTombstoneAt(newest) && mainAt(newest) < revision) ? newest + 1 : newest;
	}

	/** The storage key of the {@code i}th change, counted from the oldest. */
	byte[] storedKey(int i) {
		return Revision.encode(mainAt(i), subAt(i), isTombstoneAt(i));
	}

	/** The index of the newest change at or below a revision, or -1. */
	int newestAtOrBelow(long revision) {
		if (this.modRevision <= revision) {
			return this.olderCount;
		}
		int low = 0;
		int high = this.olderCount - 1;
		while (low <= high) {
			int mid = (low + high) >>> 1;
			if (this.older[2 * mid] <= revision) {
				low = mid + 1;
			}
			else {
				high = mid - 1;
			}
		}
		return high;
	}

	long mainAt(int i) {
		return (i == this.olderCount) ? this.modRevision : this.older[2 * i];
	}

	private long subAt(int i) {
		return (i == this.olderCount) ? this.sub : this.older[2 * i + 1] & Integer.MAX_VALUE;
	}

	/** The size of the value of the {@code i}th change, 0 for a delete. */
	long valueBytesAt(int i) {
		return (i == this.olderCount) ? valueBytes() : valueBytes(this.older[2 * i + 1]);
	}

	boolean isTombstoneAt(int i) {
		return (i == this.olderCount) ? !isLive() : (this.older[2 * i + 1] & TOMBSTONE) != 0;
	}

	/**
	 * The change that is visible at {@code revision}.
	 * @return its revision, or {@code null} if the key did not exist
	 */
	@Nullable Revision at(long revision) {
		int i = newestAtOrBelow(revision);
		return (i < 0 || isTombstoneAt(i)) ? null : new Revision(mainAt(i), subAt(i));
	}

	/** Whether the key exists at {@code revision}. */
	boolean isLiveAt(long revision) {
		if (this.modRevision <= revision) {
			return isLive();
		}
		int i = newestAtOrBelow(revision);
		return i >= 0 && !isTombstoneAt(i);
	}

	/** Whether the key was deleted at exactly this revision. */
	boolean isDeletedAt(long revision) {
		int i = newestAtOrBelow(revision);
		return i >= 0 && isTombstoneAt(i) && mainAt(i) == revision;
	}

	/**
	 * Whether the latest change is a put.
	 * @return {@code false} for a deleted key that is not yet compacted
	 */
	public boolean isLive() {
		return this.version != 0;
	}

	/**
	 * The key.
	 * @return the key; must not be changed
	 */
	public byte[] key() {
		return this.key;
	}

	/**
	 * The revision of the latest change.
	 * @return the main revision
	 */
	public long modRevision() {
		return this.modRevision;
	}

	int sub() {
		return this.sub;
	}

	/**
	 * The revision of the put that created the key.
	 * @return the revision, 0 for a deleted key
	 */
	public long createRevision() {
		return this.createRevision;
	}

	/**
	 * The number of puts since creation.
	 * @return the version, 0 for a deleted key
	 */
	public long version() {
		return this.version;
	}

	/**
	 * The lease the key is attached to.
	 * @return the lease id, 0 for none
	 */
	public long lease() {
		return this.lease;
	}

	/** The size of key and value in bytes, 0 for a deleted key. */
	int dataBytes() {
		return this.dataBytes;
	}

	/** The approximate memory use in bytes, without the value. */
	int heapBytes() {
		int bytes = OBJECT_BYTES + ARRAY_BYTES + this.key.length + ((this.lease != 0) ? LEASE_BYTES : 0);
		return (this.older.length > 0) ? bytes + ARRAY_BYTES + Long.BYTES * this.older.length : bytes;
	}

	/** The part of {@link #heapBytes()} that no compaction frees. */
	int liveHeapBytes() {
		return isLive() ? OBJECT_BYTES + ARRAY_BYTES + this.key.length + ((this.lease != 0) ? LEASE_BYTES : 0) : 0;
	}

	/** The part of {@link #storedBytes()} that no compaction frees. */
	long liveStoredBytes() {
		return isLive() ? latestStoredBytes() : 0;
	}

	int valueBytes() {
		return isLive() ? this.dataBytes - this.key.length : 0;
	}

	/** The approximate size of the latest change in the storage. */
	long latestStoredBytes() {
		return (long) CHANGE_BYTES + this.key.length + valueBytes();
	}

	/** The approximate size of all changes in the storage. Visits each of them. */
	long storedBytes() {
		long bytes = latestStoredBytes();
		for (int i = 0; i < this.olderCount; i++) {
			bytes += CHANGE_BYTES + this.key.length + valueBytes(this.older[2 * i + 1]);
		}
		return bytes;
	}

	/** A copy of the earlier changes as pairs, oldest first. */
	long[] olderPairs() {
		return Arrays.copyOf(this.older, 2 * this.olderCount);
	}

	/** The sub revision and the mark of a pair's second number, as a small number. */
	static long packedSub(long second) {
		return (second & Integer.MAX_VALUE) << 1 | ((second & TOMBSTONE) != 0 ? 1 : 0);
	}

	/** The size of the value in a pair's second number. */
	static long valueBytes(long second) {
		return second >>> SUB_BITS & Integer.MAX_VALUE;
	}

	/** The reverse of {@link #packedSub} and {@link #valueBytes(long)}. */
	static long unpacked(long packedSub, long valueBytes) {
		return packedSub >>> 1 | valueBytes << SUB_BITS | ((packedSub & 1) != 0 ? TOMBSTONE : 0);
	}

	int olderCount() {
		return this.olderCount;
	}

	/** The cached value of the latest change; marks it as used. */
	byte @Nullable [] cachedValue() {
		byte[] bytes = peekValue();
		if (bytes != null && !this.used) {
			this.used = true;
		}
		return bytes;
	}

	/** The cached value, without marking it as used. */
	byte @Nullable [] peekValue() {
		byte[] bytes = (byte[]) VALUE.getAcquire(this);
		return (bytes != RETIRED) ? bytes : null;
	}

	/**
	 * Caches a value; returns {@code false} if there is one or the state has been
	 * replaced.
	 */
	boolean fillValue(byte[] bytes) {
		return VALUE.compareAndSet(this, null, bytes);
	}

	/** Drops the cached value if it is still {@code bytes}. */
	boolean dropValue(byte[] bytes) {
		return VALUE.compareAndSet(this, bytes, null);
	}

	/**
	 * Drops the value for good because a newer state has replaced this one. Returns the
	 * dropped value.
	 */
	byte @Nullable [] retire() {
		byte[] bytes = (byte[]) VALUE.getAndSet(this, RETIRED);
		return (bytes != RETIRED) ? bytes : null;
	}

	boolean takeSecondChance() {
		boolean had = this.used;
		this.used = false;
		return had;
	}

}
