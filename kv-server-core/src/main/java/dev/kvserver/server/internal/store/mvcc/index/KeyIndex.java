package dev.kvserver.server.internal.store.mvcc.index;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.memory.MemoryAccount;

/**
 * The index entry of one key: its latest change in full, and the revisions of earlier
 * changes. Corresponds to etcd's {@code keyIndex}, but is immutable, so that a reader of
 * an older index keeps seeing the state of its revision.
 * <p>
 * Earlier changes are pairs of longs in an array that successive states share. A state
 * only reads its own {@code olderCount} pairs, and only the newest state appends to the
 * array. So a put on a key with a thousand revisions adds 16 bytes and copies nothing.
 * The first long of a pair is the main revision. The second long holds the details of the
 * change: its sub revision, the size of its value, and a tombstone flag. An example,
 * after put(2) put(5) delete(7) put(9):
 *
 * <pre>
 * older      (2,0) (5,0) (7,0)x        x marks a tombstone
 * latest     (9,0)  create 9, version 1
 * compact(5) ->  older (5,0) (7,0)x    the newest at or below 5 stays
 * compact(7) ->  older (7,0)x          a tombstone exactly at the revision stays
 * compact(8) ->  older empty
 * </pre>
 *
 * An entry can cache the stored value of its latest change. The cached value may be
 * evicted and loaded again at any time, since the value of a revision never changes.
 * <p>
 * The accessors of this class return the values for a deleted key. {@link FullKeyIndex}
 * overrides them.
 */
public abstract sealed class KeyIndex permits FullKeyIndex, Tombstone {

	/**
	 * A change's details are packed into one long. This many low bits hold the sub
	 * revision.
	 */
	private static final int SUB_BITS = 31;

	private static final long TOMBSTONE = 1L << 62;

	/**
	 * The bytes that a typical stored change needs for revisions and length fields, in
	 * addition to its key and value.
	 */
	static final int CHANGE_BYTES = 40;

	/** The size of this object and of its reference in the tree. */
	public static final int OBJECT_BYTES = 72 + 8;

	static final int ARRAY_BYTES = 16;

	/** The size of an entry in the key set of a lease. */
	static final int LEASE_BYTES = 64;

	/**
	 * The memory that is reserved for deleting a live key. It covers the
	 * {@link Tombstone} and the key's share of the copied leaf and of the batch's lists.
	 * It is reserved for every live key, since one request can delete them all.
	 */
	private static final int DELETION_BYTES = Tombstone.BYTES + 24;

	private static final long[] NONE = {};

	private final byte[] key;

	private final long modRevision;

	private final int sub;

	KeyIndex(byte[] key, long modRevision, int sub) {
		this.key = key;
		this.modRevision = modRevision;
		this.sub = sub;
	}

	/**
	 * Creates a key's first state. This is either the put that creates the key or, when
	 * the index is being loaded, the key's oldest stored change.
	 */
	public static KeyIndex first(byte[] key, long modRevision, int sub, long createRevision, long version, long lease,
			int valueBytes) {
		return restored(key, modRevision, sub, createRevision, version, lease, valueBytes, NONE);
	}

	/** A state from a checkpoint; version 0 is a tombstone. */
	public static KeyIndex restored(byte[] key, long modRevision, int sub, long createRevision, long version,
			long lease, int valueBytes, long[] older) {
		return new FullKeyIndex(key, modRevision, sub, createRevision, version, lease,
				(version != 0) ? key.length + valueBytes : 0, older, older.length / 2);
	}

	/**
	 * The state after the {@code i}th change, which must be a put, for reading an earlier
	 * revision. The returned state never caches a value.
	 * @param stored the stored change
	 */
	public KeyIndex earlier(int i, KeyValue stored) {
		KeyIndex earlier = restored(this.key, mainAt(i), (int) subAt(i), stored.getCreateRevision(),
				stored.getVersion(), stored.getLease(), (int) valueBytesAt(i), NONE);
		earlier.retire();
		return earlier;
	}

	/** The state after a put at {@code (main, sub)}. */
	public KeyIndex put(long main, int sub, long lease, int valueBytes) {
		return storedPut(main, sub, isLive() ? createRevision() : main, version() + 1, lease, valueBytes);
	}

	/**
	 * The state after a put that was loaded from the storage. Earlier changes may have
	 * been compacted.
	 */
	public KeyIndex storedPut(long main, int sub, long createRevision, long version, long lease, int valueBytes) {
		return new FullKeyIndex(this.key, main, sub, createRevision, version, lease, this.key.length + valueBytes,
				full().appended(), olderCount() + 1);
	}

	/** The state after a delete at {@code (main, sub)}. */
	public KeyIndex delete(long main, int sub) {
		return new Tombstone(full(), main, sub);
	}

	/** Returns a self-contained form of this state. Only valid for the newest state. */
	abstract FullKeyIndex full();

	/**
	 * Returns element {@code i} of the array of earlier changes. An even index holds a
	 * change's main revision, and the next index holds that change's details.
	 */
	public abstract long older(int i);

	/**
	 * The sub revision, value size and tombstone flag of the latest change, in one long.
	 */
	long latestDetails() {
		return isLive() ? this.sub | (long) valueBytes() << SUB_BITS : this.sub | TOMBSTONE;
	}

	/**
	 * The state after a compaction at {@code revision}, or {@code null} if nothing is
	 * left.
	 */
	public @Nullable KeyIndex compact(long revision) {
		int keepFrom = countCompactable(revision);
		if (keepFrom == 0) {
			return this;
		}
		if (keepFrom > olderCount()) {
			return null;
		}
		return full().withoutOldest(keepFrom);
	}

	/**
	 * Returns how many of the oldest changes a compaction at {@code revision} removes.
	 */
	public int countCompactable(long revision) {
		if (olderCount() == 0 && isLive()) {
			return 0;
		}
		int newest = newestAtOrBelow(revision);
		if (newest < 0) {
			return 0;
		}
		return (isTombstoneAt(newest) && mainAt(newest) < revision) ? newest + 1 : newest;
	}

	/** The storage key of the {@code i}th change, counted from the oldest. */
	public byte[] storedKey(int i) {
		return Revision.encode(mainAt(i), subAt(i), isTombstoneAt(i));
	}

	/** The index of the newest change at or below a revision, or -1. */
	public int newestAtOrBelow(long revision) {
		if (this.modRevision <= revision) {
			return olderCount();
		}
		int low = 0;
		int high = olderCount() - 1;
		while (low <= high) {
			int mid = (low + high) >>> 1;
			if (older(2 * mid) <= revision) {
				low = mid + 1;
			}
			else {
				high = mid - 1;
			}
		}
		return high;
	}

	public long mainAt(int i) {
		return (i == olderCount()) ? this.modRevision : older(2 * i);
	}

	public long subAt(int i) {
		return (i == olderCount()) ? this.sub : older(2 * i + 1) & Integer.MAX_VALUE;
	}

	/** The size of the value of the {@code i}th change, 0 for a delete. */
	public long valueBytesAt(int i) {
		return (i == olderCount()) ? valueBytes() : valueBytes(older(2 * i + 1));
	}

	public boolean isTombstoneAt(int i) {
		return (i == olderCount()) ? !isLive() : (older(2 * i + 1) & TOMBSTONE) != 0;
	}

	/**
	 * The change that is visible at {@code revision}.
	 * @return its revision, or {@code null} if the key did not exist
	 */
	public @Nullable Revision at(long revision) {
		int i = newestAtOrBelow(revision);
		return (i < 0 || isTombstoneAt(i)) ? null : new Revision(mainAt(i), subAt(i));
	}

	/** Whether the key exists at {@code revision}. */
	public boolean isLiveAt(long revision) {
		if (this.modRevision <= revision) {
			return isLive();
		}
		int i = newestAtOrBelow(revision);
		return i >= 0 && !isTombstoneAt(i);
	}

	/** Whether the key was deleted at exactly this revision. */
	public boolean isDeletedAt(long revision) {
		int i = newestAtOrBelow(revision);
		return i >= 0 && isTombstoneAt(i) && mainAt(i) == revision;
	}

	/**
	 * Whether the latest change is a put.
	 * @return {@code false} for a deleted key that is not yet compacted
	 */
	public boolean isLive() {
		return false;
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

	public int sub() {
		return this.sub;
	}

	/**
	 * The revision of the put that created the key.
	 * @return the revision, 0 for a deleted key
	 */
	public long createRevision() {
		return 0;
	}

	/**
	 * The number of puts since creation.
	 * @return the version, 0 for a deleted key
	 */
	public long version() {
		return 0;
	}

	/**
	 * The lease the key is attached to.
	 * @return the lease id, 0 for none
	 */
	public long lease() {
		return 0;
	}

	/** The size of key and value in bytes, 0 for a deleted key. */
	public int dataBytes() {
		return 0;
	}

	/** The approximate memory use in bytes, without the value. */
	long heapBytes() {
		long bytes = keyHeapBytes(this.key.length) + olderHeapBytes();
		return isLive() ? bytes + liveExtraBytes() : bytes;
	}

	/** The part of {@link #heapBytes()} that no compaction frees. */
	long liveHeapBytes() {
		return isLive() ? keyHeapBytes(this.key.length) + liveExtraBytes() : 0;
	}

	/** The {@link #liveHeapBytes()} of a key of the given length that has a lease. */
	static long leasedHeapBytes(int keyLength) {
		return keyHeapBytes(keyLength) + DELETION_BYTES + LEASE_BYTES;
	}

	private static long keyHeapBytes(int keyLength) {
		return OBJECT_BYTES + ARRAY_BYTES + MemoryAccount.arrayBytes(keyLength);
	}

	private int liveExtraBytes() {
		return DELETION_BYTES + ((lease() != 0) ? LEASE_BYTES : 0);
	}

	/** The memory for the earlier changes, in bytes. */
	abstract long olderHeapBytes();

	/** The part of {@link #storedBytes()} that no compaction frees. */
	long liveStoredBytes() {
		return isLive() ? latestStoredBytes() : 0;
	}

	public int valueBytes() {
		return isLive() ? dataBytes() - this.key.length : 0;
	}

	/** The approximate size of the latest change in the storage. */
	public long latestStoredBytes() {
		return (long) CHANGE_BYTES + this.key.length + valueBytes();
	}

	/** The approximate size of all changes in the storage. Visits each of them. */
	long storedBytes() {
		long bytes = latestStoredBytes();
		for (int i = 0; i < olderCount(); i++) {
			bytes += CHANGE_BYTES + this.key.length + valueBytes(older(2 * i + 1));
		}
		return bytes;
	}

	/** The heap that all changes take in an in-memory storage. Visits every change. */
	long storedHeapBytes() {
		long bytes = MemoryStorage.heapBytesOf((int) latestStoredBytes());
		for (int i = 0; i < olderCount(); i++) {
			bytes += MemoryStorage.heapBytesOf(CHANGE_BYTES + this.key.length + (int) valueBytes(older(2 * i + 1)));
		}
		return bytes;
	}

	/** Packs a change's sub revision and tombstone flag into a small number. */
	public static long packedSub(long details) {
		return (details & Integer.MAX_VALUE) << 1 | ((details & TOMBSTONE) != 0 ? 1 : 0);
	}

	/** Extracts the size of the value from the details of a change. */
	public static long valueBytes(long details) {
		return details >>> SUB_BITS & Integer.MAX_VALUE;
	}

	/** The reverse of {@link #packedSub} and {@link #valueBytes(long)}. */
	public static long unpacked(long packedSub, long valueBytes) {
		return packedSub >>> 1 | valueBytes << SUB_BITS | ((packedSub & 1) != 0 ? TOMBSTONE : 0);
	}

	public abstract int olderCount();

	/** The cached value of the latest change; marks it as used. */
	byte @Nullable [] cachedValue() {
		return null;
	}

	/** The cached value, without marking it as used. */
	public byte @Nullable [] peekValue() {
		return null;
	}

	/** Whether this is a live key's latest state, and has no cached value. */
	boolean canCache() {
		return false;
	}

	/**
	 * Caches a value; returns {@code false} if a value is already cached or the state has
	 * been replaced.
	 */
	boolean fillValue(byte[] bytes) {
		return false;
	}

	/** Drops the cached value if it is still {@code bytes}. */
	boolean dropValue(byte[] bytes) {
		return false;
	}

	/**
	 * Drops the value permanently because a newer state has replaced this one. Returns
	 * the dropped value.
	 */
	byte @Nullable [] retire() {
		return null;
	}

	boolean takeSecondChance() {
		return false;
	}

}
