package dev.kvserver.jdbc.internal.log;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.LongStream;

import com.google.common.primitives.Longs;

import dev.kvserver.api.internal.SpaceFields;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.SizeCheckpoint;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.store.mvcc.MvccStore;

/**
 * The size of the store, which is the heap that its data may take on each instance.
 * <p>
 * The smallest heap has to limit all instances. But clients derive their budgets from the
 * size, and evict long before the store is full, so it is not enough that the data fits.
 * The size therefore follows the smallest heap, but never falls below what the data
 * <em>needs</em>, and an instance that cannot hold that size does not join. The data
 * needs the least of three sizes:
 * <ul>
 * <li>The current one.
 * <li>{@link SpaceFields#AMPLE_FACTOR} times the data, without its history.
 * <li>What it needed when the size last changed, plus that factor times its growth since
 * then. So the smallest instance can restart, and a larger heap can be rolled back.
 * </ul>
 * All instances derive the same size from the log, and it outlasts them. Used by the
 * thread of the log, or under the lock of the {@link LogFollower}.
 */
final class StoreSize {

	/** The index does not add up the lengths of keys apart from those of their values. */
	private static final int KEY_BYTES = 80;

	private final ConsensusParts parts;

	private final MvccStore store;

	private final HeapCapacity capacity;

	private SizeCheckpoint size;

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
		this.size = loaded.getSize();
		this.instances = instances;
		if (!this.capacity.holdsHistory(loaded)) {
			discardHistory();
		}
	}

	/** Follows a change of the instances. All earlier rows must have been applied. */
	void list(Map<Long, Instance> listed) {
		boolean joined = !this.instances.keySet().containsAll(listed.keySet());
		this.instances = listed;
		long needed = neededBytes();
		// Only an instance that joins has seen to it that the history fits a lower size.
		long bytes = Math.max(capacities().min().orElse(0), joined ? needed : this.size.getBytes());
		if (bytes != this.size.getBytes()) {
			// Nothing is known about data that was restored from a file.
			this.size = SizeCheckpoint.newBuilder()
				.setBytes(bytes)
				.setNeededBytes((this.size.getBytes() != 0) ? needed : Math.min(bytes, ampleBytes()))
				.setDataBytes(dataBytes())
				.build();
		}
		this.parts.heap().limit(bytes, limitedBy());
	}

	private LongStream capacities() {
		return this.instances.values().stream().mapToLong(Instance::getCapacityBytes);
	}

	private long neededBytes() {
		long growth = Math.max(0, dataBytes() - this.size.getDataBytes());
		return Longs.min(this.size.getBytes(), ampleBytes(),
				this.size.getNeededBytes() + SpaceFields.AMPLE_FACTOR * growth);
	}

	private long ampleBytes() {
		return SpaceFields.AMPLE_FACTOR * dataBytes();
	}

	/** Estimates the current data, whatever the history and the JVM are. Any thread. */
	long dataBytes() {
		return this.store.historySize().liveBytes() + this.parts.state().lessor().heapBytes()
				+ this.store.view().keyCount() * this.store.keyCost(KEY_BYTES).heapBytes();
	}

	/** Returns the most data that a start has to hold during its replay. Any thread. */
	long peakBytes() {
		return this.peakBytes;
	}

	private String limitedBy() {
		long largest = capacities().max().orElse(0);
		if (largest >> 20 <= this.size.getBytes() >> 20) {
			return "";
		}
		Instance smallest = Collections.min(this.instances.values(),
				Comparator.comparingLong(Instance::getCapacityBytes));
		return "%s (member %x) limits the store to %d MB, while another instance could hold %d MB".formatted(
				smallest.getMember().getName(), smallest.getMember().getID(), this.size.getBytes() >> 20,
				largest >> 20);
	}

	/** Keeps the data within the heap. Called after each page of the log. */
	void applied() {
		this.peakBytes = Math.max(this.peakBytes, dataBytes());
		if (this.loading && !this.capacity.holds(this.parts.heap().bytes())) {
			discardHistory();
		}
		// Otherwise the others keep within a size that this instance can hold.
		if (!isListed() || this.size.getBytes() > this.capacity.sizeMax()) {
			this.capacity.require(this.parts.heap().bytes(), this.size.getBytes());
		}
	}

	private boolean isListed() {
		return this.instances.containsKey(this.parts.data().memberId());
	}

	private void discardHistory() {
		this.parts.apply().discardHistory();
		this.discardedRevision = this.store.revision();
	}

	/**
	 * Checks a row of this instance before it is sent, and adds a compaction if this
	 * instance has no room for the history.
	 * @throws StorageException if the instance is not listed, and its heap is too small
	 */
	Batch admit(Batch row) {
		boolean compacting = lacksHistory();
		if (!isListed()) {
			long bytes = Math.max(capacities().reduce(this.capacity.bytes(), Math::min), neededBytes());
			if (bytes > this.capacity.sizeMax()) {
				throw this.capacity.tooSmall(bytes);
			}
			compacting |= bytes < this.size.getBytes() && this.store.heapBytes() - dataBytes() > bytes / 8;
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
			.setSize(this.size)
			.setDataBytes(dataBytes())
			.setHeapBytes(this.store.heapBytes());
	}

}
