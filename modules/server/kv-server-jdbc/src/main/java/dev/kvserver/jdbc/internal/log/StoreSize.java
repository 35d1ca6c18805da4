package dev.kvserver.jdbc.internal.log;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.LongStream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.store.mvcc.MvccStore;

/**
 * The size of the store, which is the heap that its data may take on each instance.
 * <p>
 * The smallest heap has to limit all instances. But clients derive their budgets from the
 * size, and evict long before the store is full, so it is not enough that the data fits.
 * The size therefore follows the smallest heap, but never falls below what the data
 * <em>needs</em>, and an instance that cannot hold that size does not join. The data
 * needs {@link BudgetBounds#AMPLE_FACTOR} times its bytes without the history, and at
 * most the current size.
 * <p>
 * A running instance that returns from a pause only has to hold the present data. It
 * lowers the size no further than any other, and fails if the data outgrows it.
 * <p>
 * All instances derive the same size from the log, and it outlasts them. Used by the
 * thread of the log, or under the lock of the {@link LogFollower}.
 */
final class StoreSize {

	private static final Logger logger = LoggerFactory.getLogger(StoreSize.class);

	/** The index does not add up the lengths of keys apart from those of their values. */
	private static final int KEY_BYTES = 80;

	private final ConsensusParts parts;

	private final MvccStore store;

	private final HeapCapacity capacity;

	private long sizeBytes;

	private Map<Long, Instance> instances;

	/** Whether this engine has not written yet, and so serves nobody. */
	private boolean loading = true;

	/** The revision below which this engine has no history, or -1. */
	private long discardedRevision = -1;

	/** The most data since the last snapshot. */
	private volatile long peakBytes;

	StoreSize(ConsensusParts parts, SnapshotHeader loaded, Map<Long, Instance> instances) {
		this.parts = parts;
		this.store = parts.state().store();
		this.capacity = HeapCapacity.of(parts.options());
		this.sizeBytes = loaded.getLimitBytes();
		this.instances = instances;
		if (!this.capacity.holdsHistory(loaded)) {
			discardHistory();
			if (this.store.historySize().obsoleteBytes() >= HeapCapacity.DELETION_BYTES_MAX) {
				// A watcher of the last revision would miss some of its deletions.
				this.discardedRevision++;
			}
		}
	}

	/** Logs a compaction that {@link #admit} has added to a row of any instance. */
	void report(Batch row) {
		if (row.getCompactRevision() != 0 && !this.loading) {
			logger.warn("{} (member {}) has no room for the history, and compacts it on all instances at revision {}",
					this.instances.getOrDefault(row.getWriter(), row.getJoin()).getMember().getName(),
					Long.toHexString(row.getWriter()), row.getCompactRevision());
		}
	}

	/** Follows a change of the instances. All earlier rows must have been applied. */
	void list(Map<Long, Instance> listed) {
		boolean joined = !this.instances.keySet().containsAll(listed.keySet());
		this.instances = listed;
		// Only an instance that joins has seen to it that the history fits a lower size.
		this.sizeBytes = Math.max(capacities().min().orElse(0), joined ? neededBytes() : this.sizeBytes);
		this.parts.heap().limit(this.sizeBytes, limitedBy());
	}

	private LongStream capacities() {
		return this.instances.values().stream().mapToLong(Instance::getCapacityBytes);
	}

	private long neededBytes() {
		return HeapCapacity.ampleBytes(dataBytes(), this.sizeBytes);
	}

	/** Estimates the current data, whatever the history and the JVM are. Any thread. */
	long dataBytes() {
		return this.store.historySize().liveBytes() + this.parts.state().lessor().heapBytes()
				+ this.parts.state().auth().heapBytes()
				+ this.store.view().keyCount() * this.store.keyCost(KEY_BYTES).heapBytes();
	}

	/** Returns the most data that a start has to hold during its replay. Any thread. */
	long peakBytes() {
		return this.peakBytes;
	}

	private String limitedBy() {
		long largest = capacities().max().orElse(0);
		if (largest >> 20 <= this.sizeBytes >> 20) {
			return "";
		}
		Instance smallest = Collections.min(this.instances.values(),
				Comparator.comparingLong(Instance::getCapacityBytes));
		return "%s (member %x) limits the store to %d MB, while another instance could hold %d MB".formatted(
				smallest.getMember().getName(), smallest.getMember().getID(), this.sizeBytes >> 20, largest >> 20);
	}

	/** Keeps the data within the heap. Called after each page of the log. */
	void applied() {
		this.peakBytes = Math.max(this.peakBytes, dataBytes());
		if (this.loading && !this.capacity.holds(this.parts.heap().bytes())) {
			discardHistory();
		}
		// Otherwise the others keep within a size that this instance can hold.
		if (!isListed() || this.sizeBytes > this.capacity.sizeMax()) {
			this.capacity.require(this.parts.heap().bytes(), neededBytes());
		}
	}

	private boolean isListed() {
		return this.instances.containsKey(this.parts.data().memberId());
	}

	private void discardHistory() {
		this.parts.apply().discardHistory();
		this.discardedRevision = Math.max(this.discardedRevision, this.store.revision());
	}

	/**
	 * Checks a row of this instance before it is sent, and adds a compaction if this
	 * instance has no room for the history.
	 * @throws StorageException if the instance is not listed, and its heap is too small
	 */
	Batch admit(Batch row) {
		if (this.store.revision() < this.discardedRevision) {
			throw new DatabaseStoreException("""
					The heap of this instance is too small for the keys that the last write has deleted, which the \
					store keeps until the next one. Write any key through another instance, or increase the heap \
					(-Xmx)""", null);
		}
		boolean compacting = lacksHistory();
		if (!isListed()) {
			long bytes = Math.max(capacities().reduce(this.capacity.bytes(), Math::min), neededBytes());
			if (bytes > this.capacity.sizeMax()) {
				StorageException tooSmall = this.capacity.tooSmall(neededBytes(), HeapCapacity.JOB_ADVICE);
				if (this.loading) {
					throw tooSmall;
				}
				logger.warn("The store has become larger while this instance was silent. It continues until the data "
						+ "and its history exceed its heap. {}", tooSmall.getMessage());
			}
			compacting |= bytes < this.sizeBytes && this.store.heapBytes() - dataBytes() > bytes / 8;
		}
		if (compacting && this.loading) {
			// The rows that arrive before this one need room, too.
			discardHistory();
		}
		this.loading = false;
		return compacting ? row.toBuilder().setCompactRevision(this.store.revision()).build() : row;
	}

	/** Whether clients could ask for revisions that this engine has discarded. */
	boolean lacksHistory() {
		return this.store.compactRevision() < this.discardedRevision;
	}

	/** Begins the header of a snapshot of the current state. */
	SnapshotHeader.Builder beginSnapshot() {
		this.peakBytes = dataBytes();
		return SnapshotHeader.newBuilder()
			.setLimitBytes(this.sizeBytes)
			.setDataBytes(dataBytes())
			.setHeapBytes(this.store.heapBytes());
	}

}
