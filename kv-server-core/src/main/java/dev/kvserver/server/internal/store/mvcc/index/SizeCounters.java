package dev.kvserver.server.internal.store.mvcc.index;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;

/** Adds up the sizes of all keys, including the staged changes. Apply thread only. */
public final class SizeCounters {

	/** The memory use of the index. */
	private long indexBytes;

	/** The number and the size of all changes that compactions have not removed yet. */
	private long changes;

	private long storedBytes;

	/** The parts of the index size and the stored size that no compaction frees. */
	private long liveIndexBytes;

	private long liveStoredBytes;

	/** The heap that an in-memory storage takes for all changes. */
	private long storedHeapBytes;

	/** The part of {@link #storedHeapBytes} that no compaction frees. */
	private long liveStoredHeapBytes;

	/** The heap that an in-memory storage would need to delete all live keys. */
	private long reservedBytes;

	public SizeCounters(TreeIndex index) {
		TreeIndex.Cursor cursor = index.cursor(new byte[0]);
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			countState(key, 1);
			countChanges(key, 1);
		}
	}

	public void changed(@Nullable KeyIndex before, KeyIndex after) {
		this.changes++;
		this.storedBytes += after.latestStoredBytes();
		this.storedHeapBytes += MemoryStorage.heapBytesOf((int) after.latestStoredBytes());
		countState(after, 1);
		if (before != null) {
			countState(before, -1);
		}
	}

	public void compacted(KeyIndex before, @Nullable KeyIndex left) {
		countState(before, -1);
		countChanges(before, -1);
		if (left != null) {
			countState(left, 1);
			countChanges(left, 1);
		}
	}

	private void countState(KeyIndex key, long sign) {
		this.indexBytes += sign * key.heapBytes();
		if (key.isLive()) {
			this.liveIndexBytes += sign * key.liveHeapBytes();
			this.liveStoredBytes += sign * key.liveStoredBytes();
			this.liveStoredHeapBytes += sign * MemoryStorage.heapBytesOf((int) key.liveStoredBytes());
			this.reservedBytes += sign * KeyCost.deletionBytes(key.key().length);
		}
	}

	private void countChanges(KeyIndex key, long sign) {
		this.changes += sign * (key.olderCount() + 1);
		this.storedBytes += sign * key.storedBytes();
		this.storedHeapBytes += sign * key.storedHeapBytes();
	}

	/**
	 * Returns the exact heap usage of an in-memory storage. For an on-disk storage,
	 * estimates what its data would take in memory.
	 */
	private long storedHeapBytes(Storage storage) {
		return storage.isInHeap() ? storage.heapBytes() : this.storedHeapBytes;
	}

	public long liveBytes() {
		return this.liveStoredBytes;
	}

	public long obsoleteBytes() {
		return this.storedBytes - this.liveStoredBytes;
	}

	public long obsoleteIndexBytes() {
		return this.indexBytes - this.liveIndexBytes;
	}

	public Footprint footprint(Storage storage) {
		return new Footprint(this.storedBytes + this.changes * MemoryStorage.OVERHEAD_BYTES,
				this.indexBytes + this.reservedBytes + storedHeapBytes(storage), this.indexBytes, this.liveIndexBytes,
				this.liveIndexBytes + this.reservedBytes + this.liveStoredHeapBytes);
	}

}
