package dev.kvserver.jdbc.internal.log;

import java.util.function.LongUnaryOperator;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.options.KvServerOptions;

/** The memory that this instance has for the data. Immutable. */
public final class HeapCapacity {

	/** How much of the last revision's deletions a start without history loads. */
	public static final long DELETION_BYTES_MAX = 1 << 20;

	static final String JOB_ADVICE = "A job can instead use a running instance, with 'kv.server.mode=external' and "
			+ "'kv.client.endpoints'";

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

	/** Returns the lowest size at which data is as safe from eviction as it is now. */
	public static long ampleBytes(long dataBytes, long sizeBytes) {
		return Math.min(sizeBytes, BudgetBounds.AMPLE_FACTOR * dataBytes);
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
	boolean holds(long usedBytes) {
		return usedBytes <= sizeMax() + sizeMax() / 16 + EXCESS_BYTES;
	}

	/** Whether a snapshot can be loaded with its history. */
	public boolean holdsHistory(SnapshotHeader header) {
		// In the regions of a much smaller heap, large values can take twice the room.
		return holds(header.getHeapBytes() * ((header.getLimitBytes() > sizeMax()) ? 2 : 1));
	}

	/**
	 * Refuses data before it fills the heap, which the application needs, too.
	 * @param usedBytes the heap that the data takes so far
	 * @param sizeBytes the size that the data is known to need
	 */
	public void require(long usedBytes, long sizeBytes) {
		if (!holds(usedBytes)) {
			throw tooSmall(Math.max(usedBytes, sizeBytes), JOB_ADVICE);
		}
	}

	/** Refuses the content of a file, for which the index is still to be built. */
	public void requireRestored(long usedBytes) {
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
				alternative), null);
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
