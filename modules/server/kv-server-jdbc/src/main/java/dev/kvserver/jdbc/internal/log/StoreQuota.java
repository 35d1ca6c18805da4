package dev.kvserver.jdbc.internal.log;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import com.google.common.primitives.Longs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.BudgetBounds;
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
 * memory, even on an instance that keeps the values in a directory. The key quota only
 * applies while there is such an instance.
 * <p>
 * Used by the log thread, or under the lock of the {@link LogFollower}.
 */
final class StoreQuota {

	private static final Logger logger = LoggerFactory.getLogger(StoreQuota.class);

	/** The heap that a lease takes in an in-memory storage. */
	private static final long STORED_LEASE_BYTES = MemoryStorage.heapBytesOf(24);

	private final ConsensusParts parts;

	private final HeapQuota heap;

	private final LogState log;

	private final QuotaCheck check;

	private final Instance self;

	/** The quota in the log. */
	private Quota stored;

	/** The part of the stored quota that is in force. */
	private volatile Quota quota;

	/** The limits of the heap, which follow a lowered quota as the history shrinks. */
	private Quota enforced;

	private Quota logged = Quota.getDefaultInstance();

	/** The last row before which the data may have been too large for the quota. */
	private volatile long oversizedRow;

	StoreQuota(ConsensusParts parts, LogState log, long loadedRow) {
		this.parts = parts;
		this.heap = parts.heap();
		this.log = log;
		this.check = new QuotaCheck(parts.options());
		this.self = QuotaCheck.describe(parts.options()).build();
		this.stored = log.quota();
		this.quota = Quotas.inForce(this.stored, instancesWithSelf());
		this.enforced = this.quota;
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
		return this.stored.equals(this.log.quota());
	}

	/** Adopts the quota after a row has changed the quota or the list of instances. */
	void update(long row) {
		this.stored = this.log.quota();
		Quota next = Quotas.inForce(this.stored, instancesWithSelf());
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

	private List<Instance> instancesWithSelf() {
		List<Instance> instances = new ArrayList<>(this.log.instances().values());
		instances.add(this.self);
		return instances;
	}

	private void limitHeap() {
		this.enforced = Quotas.of(approach(this.enforced.getBytes(), this.quota.getBytes(), true),
				approach(this.enforced.getKeyBytes(), this.quota.getKeyBytes(), false));
		HeapQuota.Limit all = new HeapQuota.Limit(this.enforced.getBytes(), true, HeapQuota.Source.QUOTA);
		HeapQuota.Limit keys = new HeapQuota.Limit(this.enforced.getKeyBytes(), false, HeapQuota.Source.KEY_QUOTA);
		this.heap.limit((keys.maxBytes() < all.maxBytes()) ? List.of(all, keys) : List.of(all));
	}

	/**
	 * Returns the next limit on the way to a quota. If only history exceeds a lowered
	 * quota, the limit stays a little above the size of the store. That causes an early
	 * compaction, and leaves room for writes until it has finished.
	 */
	private long approach(long limit, long target, boolean withValues) {
		if (limit <= target || !this.parts.options().earlyCompaction() || neededBytes(withValues) > target) {
			return target;
		}
		return Longs.constrainToRange(this.heap.replicatedBytes(withValues) + target / 8, target, limit);
	}

	private void report() {
		Quota wanted = Quotas.with(this.quota, this.self.getSetting());
		if (wanted.equals(this.quota)) {
			logger.info("The quota of the store is {}", Quotas.describe(this.quota));
			suggestQuota();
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

	/**
	 * Logs a suggested quota that all instances can hold, if none is set and they could
	 * hold twice the default.
	 */
	private void suggestQuota() {
		Collection<Instance> listed = this.log.instances().values();
		long capacity = listed.stream().mapToLong(Instance::getCapacityBytes).min().orElse(0);
		if (this.quota.getBytes() == Quotas.DEFAULT.getBytes() && capacity >= 2 * this.quota.getBytes()
				&& listed.stream().allMatch((instance) -> instance.getSetting().getBytes() == 0)) {
			// Leave a fifth as headroom for a different garbage collector, and for
			// watchers.
			long megabytes = (capacity - capacity / 5) >> 20;
			logger.warn("No quota is set, so the store is limited to {} MB, although the heap holds more. Sessions can "
					+ "be evicted above two thirds of that. Add this line to the configuration of all instances: "
					+ "kv.server.store.quota={}MB (the command: --quota-backend-bytes={})", this.quota.getBytes() >> 20,
					megabytes, megabytes << 20);
		}
	}

	/** Called after each page of the log, with its last row. */
	void applied(long row) {
		if (isOversized()) {
			this.oversizedRow = row;
		}
		if (!this.enforced.equals(this.quota)) {
			limitHeap();
		}
		// Until this instance is listed, the quota can rise above its heap, so check the
		// size of the data.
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

	/**
	 * Returns the heap usage that no compaction frees. It is the same on all instances.
	 */
	private long liveBytes(boolean withValues) {
		return this.parts.state().store().footprint().liveHeapBytes(withValues) + leasesAndUsersBytes()
				+ (withValues ? STORED_LEASE_BYTES * this.parts.state().lessor().count() : 0);
	}

	/**
	 * Returns the smallest limit at which no session is evicted and no write rejected.
	 */
	private long neededBytes(boolean withValues) {
		return Math.max((long) (liveBytes(withValues) / BudgetBounds.EVICTION_FREE_SHARE),
				neededWithHistoryBytes(withValues));
	}

	/** Returns 0 if the history is compacted when space runs short. */
	private long neededWithHistoryBytes(boolean withValues) {
		return this.parts.options().earlyCompaction() ? 0
				: (long) (heapBytes(withValues) / BudgetBounds.BUDGETED_SHARE);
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

	/**
	 * Returns the given row of this instance. Throws if the log would not let the
	 * instance join, or if joining would lower the quota below what the data needs.
	 */
	Batch admit(Batch row) {
		if (row.hasJoin() && !isListed()) {
			this.check.requireQuota(this.quota);
			requireRoom();
		}
		return row;
	}

	/**
	 * Checks that a lowered quota leaves room for the data. The current quota always
	 * passes, so that a full store can be restarted.
	 */
	private void requireRoom() {
		Quota next = Quotas.inForce(Quotas.next(this.stored, instancesWithSelf()), List.of(this.self));
		Quota present = isKeyQuotaIgnored() ? Quotas.inForce(this.stored, List.of()) : this.stored;
		if (Quotas.lower(present, next).equals(present)) {
			return;
		}
		this.parts.apply().removeCompacted();
		Quota needed = Quotas.of(neededBytes(true), neededBytes(false));
		Quota live = Quotas.of(liveBytes(true), liveBytes(false));
		boolean forHistory = needed.getBytes() == neededWithHistoryBytes(true)
				|| (this.self.getHasCopy() && needed.getKeyBytes() == neededWithHistoryBytes(false));
		this.check.requireRoom(next, Quotas.lower(present, needed), live,
				forHistory ? heapBytes(true) - live.getBytes() : 0);
	}

	/**
	 * Whether the other instances ignore the stored key quota. If no instance is listed,
	 * the only evidence that the last instance ignored it is that the keys far exceed
	 * that quota.
	 */
	private boolean isKeyQuotaIgnored() {
		Collection<Instance> listed = this.log.instances().values();
		return listed.isEmpty() ? Quotas.isFarAbove(liveBytes(false), this.stored.getKeyBytes())
				: listed.stream().noneMatch(Instance::getHasCopy);
	}

	/**
	 * Whether the data fits the quota now, although loading the snapshot at the given row
	 * may need more heap than the quota. Any thread.
	 */
	boolean hasShrunkSince(long row) {
		return this.oversizedRow >= row && !isOversized();
	}

	/**
	 * Estimates the size of a snapshot, with the same result on all instances. Any
	 * thread.
	 */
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
