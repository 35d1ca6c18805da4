package dev.kvserver.jdbc.internal.log;

import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.Quota;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.memory.HeapQuota;

/**
 * Keeps the engine within the quota that the log has determined by the rule in
 * {@link Quotas}. The quota counts the heap that the data takes with the values in
 * memory, also on an instance that has them in a directory.
 * <p>
 * Used by the thread of the log, or under the lock of the {@link LogFollower}.
 */
final class StoreQuota {

	private static final Logger logger = LoggerFactory.getLogger(StoreQuota.class);

	/** What a lease takes in a storage in memory. */
	private static final long STORED_LEASE_BYTES = MemoryStorage.heapBytesOf(24);

	private final ConsensusParts parts;

	private final HeapQuota heap;

	private final LogState log;

	private final QuotaCheck check;

	private final Instance self;

	private volatile Quota quota;

	private Quota logged = Quota.getDefaultInstance();

	/** The last row before which the data may have been too large for the quota. */
	private volatile long oversizedRow;

	StoreQuota(ConsensusParts parts, LogState log, long loadedRow) {
		this.parts = parts;
		this.heap = parts.heap();
		this.log = log;
		this.check = new QuotaCheck(parts.options());
		this.self = QuotaCheck.describe(parts.options()).build();
		this.quota = log.quota();
		if (this.self.getHasCopy()) {
			this.heap.countPerLimit(
					(limit) -> limit.holdsValues() ? STORED_LEASE_BYTES * parts.state().lessor().count() : 0);
			parts.state()
				.store()
				.limitValues(() -> Math.max(0, this.self.getCapacityBytes() - this.heap.totalBytes(false)));
		}
		limitHeap();
		this.oversizedRow = isOversized() ? loadedRow : 0;
	}

	boolean isCurrent() {
		return this.quota.equals(this.log.quota());
	}

	/** Takes over the quota after a row has changed it, or the list of instances. */
	void update(long row) {
		Quota next = this.log.quota();
		if (!Quotas.lower(this.quota, next).equals(this.quota)) {
			this.oversizedRow = row;
			if (isListed() && !Quotas.with(this.quota, this.self.getSetting()).equals(next)) {
				logger.warn("Another instance lowers the quota of the store from {} to {}", Quotas.describe(this.quota),
						Quotas.describe(next));
			}
		}
		this.quota = next;
		limitHeap();
		if (isListed() && !next.equals(this.logged)) {
			this.logged = next;
			report();
		}
	}

	private void limitHeap() {
		HeapQuota.Limit all = new HeapQuota.Limit(this.quota.getBytes(), true, HeapQuota.Source.QUOTA);
		HeapQuota.Limit keys = new HeapQuota.Limit(this.quota.getKeyBytes(), false, HeapQuota.Source.KEY_QUOTA);
		this.heap.limit((keys.bytesMax() < all.bytesMax()) ? List.of(all, keys) : List.of(all));
	}

	private void report() {
		Quota wanted = Quotas.with(this.quota, this.self.getSetting());
		if (wanted.equals(this.quota)) {
			logger.info("The quota of the store is {}", Quotas.describe(this.quota));
			return;
		}
		List<String> others = this.log.instances()
			.values()
			.stream()
			.filter((other) -> !Quotas.next(this.quota, List.of(this.self, other)).equals(wanted))
			.map((other) -> "%s (member %x)".formatted(other.getMember().getName(), other.getMember().getID()))
			.toList();
		logger.warn("The quota of the store is {}. It only rises to {} when the instances have left that set a lower "
				+ "one or cannot hold it: {}", Quotas.describe(this.quota), Quotas.describe(wanted), others);
	}

	/** Called after each page of the log, with its last row. */
	void applied(long row) {
		if (isOversized()) {
			this.oversizedRow = row;
		}
		// Only a listed instance keeps the quota from rising above its heap.
		if (!isListed() && !this.check.canLoad(usedBytes())) {
			this.parts.apply().removeCompacted();
			this.check.requireData(usedBytes(), this.quota);
		}
	}

	private long usedBytes() {
		return heapBytes(!this.self.getHasCopy());
	}

	private long heapBytes(boolean withValues) {
		return this.parts.state().store().footprint().heapBytes(withValues) + leasesAndUsersBytes();
	}

	private long leasesAndUsersBytes() {
		return this.parts.state().lessor().heapBytes() + this.parts.state().auth().heapBytes();
	}

	private boolean isOversized() {
		return Quotas.isFarAbove(heapBytes(true), heapBytes(false), this.quota);
	}

	private boolean isListed() {
		return this.log.instances().containsKey(this.parts.data().memberId());
	}

	/** Returns a row of this instance, or fails if the log would not let it join. */
	Batch admit(Batch row) {
		if (row.hasJoin() && !isListed()) {
			this.check.requireQuota(this.quota);
		}
		return row;
	}

	/**
	 * Whether the data fits the quota now, while a start from the snapshot at a row may
	 * need more heap than that. Any thread.
	 */
	boolean hasShrunkSince(long row) {
		return this.oversizedRow >= row && !isOversized();
	}

	/** Estimates the size of a snapshot, alike on all instances. Any thread. */
	long snapshotBytes() {
		return this.parts.state().store().footprint().sizeBytes() + leasesAndUsersBytes();
	}

	/** Begins the header of a snapshot of the current state. */
	SnapshotHeader.Builder beginSnapshot() {
		return SnapshotHeader.newBuilder()
			.setSizeBytes(snapshotBytes())
			.setHeapBytes(heapBytes(true))
			.setIndexBytes(heapBytes(false));
	}

}
