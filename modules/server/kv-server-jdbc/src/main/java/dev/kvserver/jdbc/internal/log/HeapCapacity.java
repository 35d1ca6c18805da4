package dev.kvserver.jdbc.internal.log;

import java.util.function.LongUnaryOperator;

import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.storage.CopyDirectory;
import dev.kvserver.server.options.KvServerOptions;

/** The memory that this instance has for the data. Immutable. */
public final class HeapCapacity {

	/** How much of the last revision's deletions a start without history loads. */
	public static final long DELETION_BYTES_MAX = 1 << 20;

	static final String JOB_ADVICE = "A job can instead use a running instance, with 'kv.server.mode=external' and "
			+ "'kv.client.endpoints'";

	private static final String COPY_ADVICE = "With " + CopyDirectory.SETTING + ", the values take no heap. ";

	private static final long MEGABYTE = 1 << 20;

	/** For the writes that were under way when a store became full. */
	private static final long EXCESS_BYTES = 8 * MEGABYTE;

	private final KvServerOptions options;

	private final long bytes;

	private HeapCapacity(KvServerOptions options) {
		this.options = options;
		this.bytes = MemoryPlan.of(options).bytes(MemoryShare.DATA);
	}

	public static HeapCapacity of(KvServerOptions options) {
		return new HeapCapacity(options);
	}

	/** Whether the values are in a directory, so that only their index takes heap. */
	boolean hasCopy() {
		return this.options.store().copyDirectory() != null;
	}

	/** Returns the share of the heap for keys, leases and watchers. */
	long bytes() {
		return this.bytes;
	}

	/**
	 * Returns the size of the largest store that this instance joins. It exceeds the
	 * share, so that a slightly smaller heap or another collector stops no rollout.
	 */
	long sizeMax() {
		return this.bytes + this.bytes / 4;
	}

	/** Whether the heap can take so many bytes: the largest store with its reserve. */
	public boolean holds(long usedBytes) {
		return usedBytes <= sizeMax() + sizeMax() / 16 + EXCESS_BYTES;
	}

	/** Whether a snapshot can be loaded with its history. */
	public boolean holdsHistory(SnapshotHeader header) {
		if (hasCopy()) {
			return holds(heapBytes(header));
		}
		// In the regions of a much smaller heap, large values can take twice the room.
		long sizeBytes = KindSize.of(header, !KindSize.of(header, false).applies()).bytes();
		return holds(heapBytes(header) * ((sizeBytes > sizeMax()) ? 2 : 1));
	}

	private long heapBytes(SnapshotHeader header) {
		return hasCopy() ? header.getCopy().getHeapBytes() : header.getHeapBytes();
	}

	/**
	 * Refuses a snapshot before it fills the heap.
	 * @param loadedBytes the heap that loading it takes so far
	 */
	public void requireSnapshot(SnapshotHeader header, long loadedBytes) {
		long dataBytes = hasCopy() ? header.getCopy().getDataBytes() : header.getDataBytes();
		long neededBytes = KindSize.of(header, hasCopy()).neededBytes(dataBytes);
		// A snapshot that was restored from a file has no size yet.
		require(Math.max(loadedBytes, Math.min(dataBytes, heapBytes(header))),
				(neededBytes != 0) ? neededBytes : heapBytes(header));
	}

	/**
	 * Refuses data before it fills the heap, which the application needs, too.
	 * @param usedBytes the heap that the data takes so far
	 * @param sizeBytes the size that the data is known to need
	 */
	void require(long usedBytes, long sizeBytes) {
		if (!holds(usedBytes)) {
			throw tooSmall(Math.max(usedBytes, sizeBytes), JOB_ADVICE);
		}
	}

	/** Refuses the content of a file, for which the index is still to be built. */
	public void requireRestored(SnapshotHeader header) {
		long usedBytes = heapBytes(header);
		if (!holds(usedBytes)) {
			throw tooSmall(2 * usedBytes, "The history in the restored file counts as data. To leave it out, run "
					+ "'etcdctl compact --physical' with the current revision before 'etcdctl snapshot save'");
		}
	}

	/** Returns the failure that names the memory for a store of a size. */
	StorageException tooSmall(long sizeBytes, String alternative) {
		long megabytes = this.options.memoryBytes() / MEGABYTE;
		for (long lack = sizeBytes - this.bytes; lack > 0; lack = sizeBytes - bytesWith(megabytes)) {
			megabytes += lack / MEGABYTE + 1;
		}
		return new DatabaseStoreException("""
				The heap of this instance is too small for the store in the database. It has %d MB for the data, \
				which needs %d MB so that nothing is evicted or refused. Start it with -Xmx%dm (the command: \
				-Xmx%dm). If you set 'kv.server.memory' (the command: --memory-bytes), raise that to %dMB. %s\
				""".formatted(this.bytes / MEGABYTE, sizeBytes / MEGABYTE,
				heapFor(megabytes, MemoryPlan::inApplication), heapFor(megabytes, MemoryPlan::inOwnProcess), megabytes,
				hasCopy() ? alternative : COPY_ADVICE + alternative), null);
	}

	/** Returns the megabytes of the heap of which a server gets so many. */
	private static long heapFor(long megabytes, LongUnaryOperator share) {
		long heap = megabytes;
		while (share.applyAsLong(heap * MEGABYTE) < megabytes * MEGABYTE) {
			heap++;
		}
		return heap;
	}

	private long bytesWith(long megabytes) {
		return of(this.options.toBuilder().memoryBytes(megabytes * MEGABYTE).build()).bytes;
	}

}
