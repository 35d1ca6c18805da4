package dev.kvserver.server.internal.replication.apply;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.Footprint;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;

/**
 * Limits the space that the store can use. Reading the size of the storage for each put
 * would be slow. Instead, the costs of applied requests are added to the last known size.
 * The size is read again only when this estimate reaches the limit.
 * <p>
 * While a compaction is making room, the store does not count as full. Writes that do not
 * fit {@linkplain CompactionPacer#mustWait wait} instead.
 * <p>
 * Each limit has an additional reserve for locks and elections that use this project's
 * client, so that an application can still elect a leader when the store is full.
 * Thread-safe.
 */
public final class SpaceQuota {

	/** The most that one request can store in the reserve. */
	private static final long MAX_RESERVED_REQUEST_BYTES = 4 << 10;

	/**
	 * Extra room in the reserve. The last ordinary write may have overshot a limit by as
	 * much as the size of that write.
	 */
	private static final long OVERSHOOT_BYTES = 2 << 20;

	private final long maxBytes;

	private final LongSupplier sizeBytes;

	private final Runnable exceeded;

	private final HeapQuota memory;

	private final BooleanSupplier makingRoom;

	private final AtomicLong estimate;

	/**
	 * How much can be written until the disk counts as full; negative when the disk is
	 * full.
	 */
	private volatile long diskRoomBytes = Long.MAX_VALUE;

	private volatile boolean diskHasReserve = true;

	private volatile Runnable onShortage = () -> {
	};

	/**
	 * Set when the quota is reached, and cleared when a sixteenth of the quota is free
	 * again.
	 */
	private volatile boolean reached;

	/** The size of the last request that the quota has rejected. */
	private volatile long rejectedBytes;

	/**
	 * Creates the quota.
	 * @param maxBytes the limit; 0 for the default, negative for no limit
	 * @param sizeBytes returns the size of the storage; called by any thread
	 * @param exceeded called each time a request reaches the limit, by any thread; must
	 * not block
	 * @param memory the heap limit, which applies in addition
	 * @param makingRoom whether a compaction is freeing space, or is about to; called by
	 * any thread when a limit is reached; must not block
	 */
	public SpaceQuota(long maxBytes, LongSupplier sizeBytes, Runnable exceeded, HeapQuota memory,
			BooleanSupplier makingRoom) {
		long configured = (maxBytes == 0) ? StoreOptions.QUOTA_BYTES_DEFAULT : maxBytes;
		this.maxBytes = (configured < 0) ? Long.MAX_VALUE : configured;
		this.sizeBytes = sizeBytes;
		this.exceeded = exceeded;
		this.memory = memory;
		this.makingRoom = makingRoom;
		this.estimate = new AtomicLong(sizeBytes.getAsLong());
	}

	/**
	 * Returns the limit.
	 * @return bytes; {@code Long.MAX_VALUE} for no limit
	 */
	public long maxBytes() {
		return this.maxBytes;
	}

	/**
	 * Returns the quota that users see. If the store is kept in a database, this quota is
	 * enforced as one of the heap limits.
	 * @return bytes; {@code Long.MAX_VALUE} for no limit
	 */
	public long declaredBytes() {
		HeapQuota.Limit shared = this.memory.quota();
		return (shared != null) ? shared.maxBytes() : this.maxBytes;
	}

	/**
	 * Returns the limit as etcd reports it.
	 * @return bytes; the default if there is no limit
	 */
	public long reportedBytes() {
		long declared = declaredBytes();
		return (declared == Long.MAX_VALUE) ? StoreOptions.QUOTA_BYTES_DEFAULT : declared;
	}

	/** Returns the size that counts against the quota. */
	public long sizeBytes() {
		return this.sizeBytes.getAsLong();
	}

	/**
	 * Returns the fraction of a limit that live data uses. The fraction is computed for
	 * the quota and for each heap limit, and the highest is returned.
	 */
	public double liveRatio(MvccStore store) {
		return this.memory.limits()
			.stream()
			.mapToDouble((limit) -> (double) liveHeapBytes(store, limit) / limit.maxBytes())
			.reduce((double) store.historySize().liveBytes() / this.maxBytes, Math::max);
	}

	/** Returns the heap bytes used by the current keys, leases, users and watches. */
	public long liveHeapBytes(MvccStore store, HeapQuota.Limit limit) {
		Footprint before = store.footprint();
		long all = this.memory.bytes(limit);
		// Use the larger size, so that a concurrent commit or compaction is not mistaken
		// for live data.
		long storeBytes = Math.max(before.heapBytes(limit.holdsValues()),
				store.footprint().heapBytes(limit.holdsValues()));
		return before.liveHeapBytes(limit.holdsValues()) + Math.max(0, all - storeBytes);
	}

	/** Returns the heap limit. */
	public HeapQuota heap() {
		return this.memory;
	}

	/**
	 * Sets the free disk space. Requests that need space are rejected while the free
	 * space is below {@code minBytes}. Requests that use the reserve are admitted down to
	 * half of {@code minBytes}.
	 */
	public void setDiskSpace(long freeBytes, long minBytes) {
		this.diskRoomBytes = freeBytes - minBytes;
		this.diskHasReserve = freeBytes >= minBytes / 2;
	}

	/**
	 * Returns how much can be written until the disk counts as full.
	 * @return bytes, negative if it is full; {@code Long.MAX_VALUE} without a disk
	 */
	public long diskRoomBytes() {
		return this.diskRoomBytes;
	}

	/**
	 * Sets the listener that is called each time a space shortage is detected. It must
	 * not block.
	 */
	public void onShortage(Runnable listener) {
		this.onShortage = listener;
	}

	/** Whether a request that stores this many bytes fits without a compaction. */
	boolean admits(long bytes) {
		return hasHeap() && fits(bytes);
	}

	/** Whether less than an eighth of a limit is free. */
	boolean isShort() {
		HeapQuota.Limit limit = this.memory.fullest();
		return this.memory.free(limit) < limit.maxBytes() / 8 || !fits(this.maxBytes / 8);
	}

	/** Whether the heap has room. Never makes the heap count as full. */
	private boolean hasHeap() {
		return this.memory.wasFull() ? !this.memory.isFull() : this.memory.free() > 0;
	}

	private boolean isHeapFull() {
		return !hasHeap() && (this.memory.wasFull() || (!this.makingRoom.getAsBoolean() && this.memory.isFull()));
	}

	/**
	 * Whether the disk or the memory is almost full.
	 * @return {@code true} while requests that need space are rejected for this reason
	 */
	public boolean isOutOfSpace() {
		boolean out = this.diskRoomBytes < 0 || isHeapFull();
		if (out) {
			this.onShortage.run();
		}
		return out;
	}

	/**
	 * Returns the resource that was exhausted at the last check. Cheap to call.
	 * @return the resource's name as shown to users, empty if there is enough space
	 */
	public String shortage() {
		if (this.diskRoomBytes < 0) {
			return "disk space";
		}
		if (this.memory.wasFull()) {
			return "heap";
		}
		return this.reached ? "quota" : "";
	}

	/**
	 * Returns the limit for which writes are rejected now, whether or not an alarm is
	 * active, or {@code null} if there is none. Writes fill the quota only up to their
	 * own size, so it counts as reached while the last rejected write would not fit. That
	 * does not apply to a write that is large in relation to the quota.
	 */
	public @Nullable Resource exhausted() {
		if (this.diskRoomBytes < 0) {
			return Resource.DISK;
		}
		if (isHeapFull()) {
			return (this.memory.fullest().source() == HeapQuota.Source.QUOTA) ? Resource.QUOTA : Resource.HEAP;
		}
		return isOverQuota(Math.min(this.rejectedBytes, this.maxBytes / 16)) ? Resource.QUOTA : null;
	}

	/** Returns the size that counts against {@link #declaredBytes()}. */
	public long declaredUseBytes() {
		HeapQuota.Limit shared = this.memory.quota();
		return (shared != null) ? this.memory.bytes(shared) : sizeBytes();
	}

	/**
	 * Reads the storage size again, since requests without a cost also make the storage
	 * grow.
	 */
	public void refresh() {
		if (this.maxBytes != Long.MAX_VALUE) {
			long size = this.sizeBytes.getAsLong();
			this.estimate.set(size);
			if (isOverQuota(0)) {
				this.reached = true;
			}
			else if (size < this.maxBytes - this.maxBytes / 16) {
				this.reached = false;
			}
		}
	}

	/**
	 * Checks that there is space for a request. The bytes that were passed to
	 * {@link #add} count as used. A request passes while a compaction is making room.
	 * @param bytes what the request stores; 0 is always admitted
	 * @throws dev.kvserver.api.EtcdException {@code NO_SPACE} if there is not enough
	 * space
	 */
	public void require(long bytes) {
		if (bytes == 0 || (this.diskRoomBytes >= 0 && (admits(bytes) || this.makingRoom.getAsBoolean()))) {
			return;
		}
		if (isOutOfSpace() || exceeds(bytes)) {
			throw EtcdError.NO_SPACE.exception();
		}
	}

	/**
	 * Whether the reserve has room for a request. The reserve is 1/16 of each limit,
	 * since history alone can take up 1/32 of the limit before it is compacted.
	 * @param bytes what the request stores
	 */
	public boolean hasReserveFor(long bytes) {
		return bytes <= MAX_RESERVED_REQUEST_BYTES && this.diskHasReserve
				&& this.memory.limits()
					.stream()
					.allMatch((limit) -> isWithinReserve(this.memory.bytes(limit), limit.maxBytes()))
				&& isWithinReserve(sizeBytes(), this.maxBytes);
	}

	private static boolean isWithinReserve(long used, long limit) {
		return used - limit < limit / 16 + OVERSHOOT_BYTES;
	}

	/** Whether the quota and the heap have room for this many bytes. Raises no alarm. */
	public boolean hasRoom(long bytes) {
		return bytes <= this.memory.free() && fits(bytes);
	}

	/** Increases the size estimate by an upper bound of what a request has stored. */
	public void add(long bytes) {
		this.estimate.addAndGet(bytes);
	}

	/**
	 * Counts requests that another member has admitted. They cannot be rejected, since
	 * all members must apply the same entries. As in etcd, they raise the alarm if the
	 * limit is reached.
	 * @param cost the cost of the requests, which are already stored
	 */
	public void stored(long cost) {
		add(cost);
		exceeds(0);
	}

	/**
	 * Whether storing this many more bytes would reach the limit. If so, notifies the
	 * listener.
	 */
	private boolean exceeds(long bytes) {
		if (!isOverQuota(bytes)) {
			return false;
		}
		this.reached = true;
		this.rejectedBytes = bytes;
		this.exceeded.run();
		this.onShortage.run();
		return true;
	}

	/** Checks the size twice, since a compaction can end after the first check. */
	private boolean isOverQuota(long bytes) {
		return !fits(bytes) && !this.makingRoom.getAsBoolean() && !fits(bytes);
	}

	private boolean fits(long bytes) {
		long estimated = this.estimate.get();
		if (estimated + bytes < this.maxBytes) {
			return true;
		}
		long size = this.sizeBytes.getAsLong();
		this.estimate.compareAndSet(estimated, size);
		return size + bytes < this.maxBytes;
	}

	/** What the data of a store can use up. */
	public enum Resource {

		QUOTA, HEAP, DISK

	}

}
