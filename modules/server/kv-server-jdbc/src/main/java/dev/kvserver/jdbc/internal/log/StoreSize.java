package dev.kvserver.jdbc.internal.log;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.google.common.primitives.Longs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.CopySizes;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.store.mvcc.KeyCost;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.memory.HeapQuota;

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
 * The data takes less heap on an instance with a copy in a directory, so each of the two
 * kinds has its own {@link KindSize} by these rules. All instances keep the data within
 * the size of each kind that is listed.
 * <p>
 * All instances derive the same size from the log, and it outlasts them. Used by the
 * thread of the log, or under the lock of the {@link LogFollower}.
 */
final class StoreSize {

	private static final Logger logger = LoggerFactory.getLogger(StoreSize.class);

	/** The index does not add up the lengths of keys apart from those of their values. */
	private static final int KEY_BYTES = 80;

	/** What a lease takes in a storage in memory. */
	private static final long STORED_LEASE_BYTES = MemoryStorage.heapBytesOf(24);

	private final ConsensusParts parts;

	private final MvccStore store;

	private final HeapCapacity capacity;

	private final boolean hasCopy;

	private KindSize inMemory;

	private KindSize withCopy;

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
		this.hasCopy = this.capacity.hasCopy();
		this.inMemory = KindSize.of(loaded, false);
		this.withCopy = KindSize.of(loaded, true);
		this.instances = instances;
		if (this.hasCopy) {
			parts.heap()
				.countPerLimit(
						(limit) -> limit.holdsValues() ? STORED_LEASE_BYTES * parts.state().lessor().count() : 0);
			// The size of the store can be that of a much larger heap.
			this.store
				.limitValues(() -> Longs.constrainToRange(this.capacity.bytes() - usedBytes(), 0, parts.heap().free()));
		}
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
		KindSize nextInMemory = next(false, listed);
		this.withCopy = next(true, listed);
		this.inMemory = nextInMemory;
		this.instances = listed;
		this.parts.heap()
			.limit(isMixed() ? List.of(limit(false), limit(true)) : List.of(limit(!this.inMemory.applies())));
	}

	private KindSize next(boolean copy, Map<Long, Instance> listed) {
		OptionalLong smallest = capacities(listed, copy).min();
		if (smallest.isEmpty()) {
			return listed.isEmpty() ? size(copy) : size(copy).left(dataBytes(copy));
		}
		// Only an instance that joins has seen to it that the history fits a lower size.
		boolean joined = ofKind(listed, copy).anyMatch((each) -> !this.instances.containsKey(each.getMember().getID()));
		return new KindSize(Math.max(smallest.getAsLong(), joined ? neededBytes(copy) : size(copy).bytes()), 0);
	}

	private HeapQuota.Limit limit(boolean copy) {
		return new HeapQuota.Limit(size(copy).bytes(), !copy, limitedBy(copy));
	}

	private boolean isMixed() {
		return this.inMemory.applies() && this.withCopy.applies() && this.withCopy.bytes() != 0;
	}

	private KindSize size(boolean copy) {
		return copy ? this.withCopy : this.inMemory;
	}

	private static Stream<Instance> ofKind(Map<Long, Instance> listed, boolean copy) {
		return listed.values().stream().filter((instance) -> instance.getHasCopy() == copy);
	}

	private static LongStream capacities(Map<Long, Instance> listed, boolean copy) {
		return ofKind(listed, copy).mapToLong(Instance::getCapacityBytes);
	}

	private long neededBytes(boolean copy) {
		return Math.min(size(copy).neededBytes(dataBytes(copy)), boundBytes(copy));
	}

	/** Returns the heap within which the present instances keep the data of a kind. */
	private long boundBytes(boolean copy) {
		if (size(copy).applies()) {
			return size(copy).bytes();
		}
		return copy ? this.inMemory.bytes() : Long.MAX_VALUE;
	}

	/**
	 * Estimates the heap of the current data on a kind of instance, whatever the history
	 * is. Any thread.
	 */
	long dataBytes(boolean copy) {
		return leasesAndUsersBytes()
				+ (copy ? this.store.footprint().liveIndexBytes() : this.store.historySize().liveBytes()
						+ this.store.view().keyCount() * KeyCost.of(KEY_BYTES, true).heapBytes());
	}

	private long leasesAndUsersBytes() {
		return this.parts.state().lessor().heapBytes() + this.parts.state().auth().heapBytes();
	}

	/** Returns the heap of the keys and their history on a kind of instance. */
	private long heapBytes(boolean copy) {
		return this.store.footprint().heapBytes(!copy);
	}

	/** Returns the heap that the store really takes on this instance. */
	private long usedBytes() {
		return this.hasCopy ? heapBytes(true) + leasesAndUsersBytes()
				: this.parts.heap().bytes(new HeapQuota.Limit(this.inMemory.bytes(), true, ""));
	}

	/** Estimates the size of a snapshot, alike on all instances. Any thread. */
	long snapshotBytes() {
		return this.store.footprint().sizeBytes() + leasesAndUsersBytes();
	}

	/** Returns the most data that a start has to hold during its replay. Any thread. */
	long peakBytes() {
		return this.peakBytes;
	}

	private String limitedBy(boolean copy) {
		long megabytes = size(copy).bytes() >> 20;
		long largest = capacities(this.instances, copy).max().orElse(0) >> 20;
		if (largest <= megabytes && !isMixed()) {
			return "";
		}
		String place = copy ? "its heap" : "a directory";
		String other = isMixed() ? "keeps the values in " + place : "could hold " + largest + " MB";
		return ofKind(this.instances, copy).min(Comparator.comparingLong(Instance::getCapacityBytes))
			.map((smallest) -> "%s (member %x) limits the %s to %d MB, while another instance %s".formatted(
					smallest.getMember().getName(), smallest.getMember().getID(), copy ? "keys" : "store", megabytes,
					other))
			.orElse("");
	}

	/** Keeps the data within the heap. Called after each page of the log. */
	void applied() {
		this.peakBytes = Math.max(this.peakBytes, dataBytes(false));
		if (this.loading && !this.capacity.holds(usedBytes())) {
			discardHistory();
		}
		// Otherwise the others keep within a size that this instance can hold.
		if (!isListed() || size(this.hasCopy).bytes() > this.capacity.sizeMax()) {
			this.capacity.require(usedBytes(), neededBytes(this.hasCopy));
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
			long needed = neededBytes(this.hasCopy);
			long bytes = Math.max(capacities(this.instances, this.hasCopy).reduce(this.capacity.bytes(), Math::min),
					needed);
			if (bytes > this.capacity.sizeMax()) {
				StorageException tooSmall = this.capacity.tooSmall(needed, HeapCapacity.JOB_ADVICE);
				if (this.loading) {
					throw tooSmall;
				}
				logger.warn("The store has become larger while this instance was silent. It continues until the data "
						+ "and its history exceed its heap. {}", tooSmall.getMessage());
			}
			compacting |= hasTooMuchHistory(bytes);
		}
		if (compacting && this.loading) {
			// The rows that arrive before this one need room, too.
			discardHistory();
		}
		this.loading = false;
		return compacting ? row.toBuilder().setCompactRevision(this.store.revision()).build() : row;
	}

	private boolean hasTooMuchHistory(long nextBytes) {
		return nextBytes < boundBytes(this.hasCopy)
				&& heapBytes(this.hasCopy) - dataBytes(this.hasCopy) > nextBytes / 8;
	}

	/** Whether clients could ask for revisions that this engine has discarded. */
	boolean lacksHistory() {
		return this.store.compactRevision() < this.discardedRevision;
	}

	/** Begins the header of a snapshot of the current state. */
	SnapshotHeader.Builder beginSnapshot() {
		this.peakBytes = dataBytes(false);
		return SnapshotHeader.newBuilder()
			.setSizeBytes(snapshotBytes())
			.setLimitBytes(this.inMemory.bytes())
			.setLeftDataBytes(this.inMemory.leftDataBytes())
			.setDataBytes(dataBytes(false))
			.setHeapBytes(heapBytes(false))
			.setCopy(CopySizes.newBuilder()
				.setLimitBytes(this.withCopy.bytes())
				.setLeftDataBytes(this.withCopy.leftDataBytes())
				.setDataBytes(dataBytes(true))
				.setHeapBytes(heapBytes(true)));
	}

}
