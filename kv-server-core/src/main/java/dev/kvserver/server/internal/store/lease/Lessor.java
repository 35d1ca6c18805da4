package dev.kvserver.server.internal.store.lease;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.metrics.LeaseMetrics;
import org.jspecify.annotations.Nullable;

/**
 * All leases with their keys and remaining time.
 * <p>
 * The apply thread grants and revokes leases and attaches keys while it applies a batch,
 * and sees its own changes immediately. Other threads must not see them yet, since the
 * store's changes are only visible after the whole batch. Otherwise, a reader could see
 * that a lease is revoked, and still find its keys. So lease changes are staged.
 * {@link #publish()} is called after the store has published its own changes. It makes
 * the staged changes visible and passes them to the lease thread. The lease thread also
 * starts the timers of new leases, since the apply thread has no clock.
 * <p>
 * This class corresponds to etcd's {@code server/lease/lessor.go}, but does not call the
 * store: {@link #revoke} returns the keys, and the caller deletes them.
 */
public final class Lessor {

	/** The longest time a lease may be granted for, in seconds. */
	public static final long MAX_TTL_SECONDS = 9_000_000_000L;

	/** The result of {@link #renew} if the renewal completes later. */
	public static final long LATER = -1;

	private static final int LEASE_BYTES = 256;

	private final long minTtlSeconds;

	private final boolean checkpointsStored;

	private final LeaseMetrics metrics = new LeaseMetrics();

	/** The leases for readers. The apply thread also sees {@link #staged}. */
	private final ConcurrentHashMap<Long, Lease> published = new ConcurrentHashMap<>();

	/**
	 * The leases granted by the current batch. If an id was granted more than once, only
	 * the latest lease is kept.
	 */
	private final Map<Long, Lease> staged = new HashMap<>();

	private final List<Lease> withChangedKeys = new ArrayList<>();

	private List<Lease> granted = new ArrayList<>();

	private List<Lease> revoked = new ArrayList<>();

	/**
	 * Bounded by the number of leases, since each lease is added only twice: when it is
	 * granted and when it is revoked.
	 */
	private final Queue<LeaseChanges> changes = new ConcurrentLinkedQueue<>();

	private final PendingRenewals pendingRenewals = new PendingRenewals();

	private Runnable onChange = () -> {
	};

	/**
	 * Creates an empty lessor.
	 * @param minTtlSeconds the minimum for {@link #ttlToGrant}, at least 1; etcd uses 1.5
	 * election timeouts, which gives 2 seconds by default
	 * @param checkpointsStored whether {@link #checkpoint} stores the remaining time of
	 * leases; if not, the time is lost when the log entry is deleted
	 */
	public Lessor(long minTtlSeconds, boolean checkpointsStored) {
		this.minTtlSeconds = minTtlSeconds;
		this.checkpointsStored = checkpointsStored;
	}

	/**
	 * Sets a callback for changes that the lease thread has to process. Must be called
	 * before the apply thread starts.
	 * @param onChange the callback, which must not block. It may run on any thread, for
	 * example on the apply thread at the end of {@link #publish()}
	 */
	public void onChange(Runnable onChange) {
		this.onChange = onChange;
	}

	/**
	 * Reads the stored leases into an empty lessor, each with its full TTL, or with the
	 * time recorded in its newest checkpoint. Then the caller must attach the existing
	 * keys and call {@link #publish()}. Called on the apply thread or before that thread
	 * starts; blocks on the disk.
	 * @param storage the store with the leases
	 * @throws StorageException if a stored lease cannot be read
	 */
	public void load(Storage storage) {
		try (Storage.Scan scan = storage.scan(Bucket.LEASE, new byte[0], null)) {
			while (scan.next()) {
				add(decode(scan.key(), scan.value()));
			}
		}
	}

	/**
	 * Returns the TTL to propose for a lease. The minimum depends on the options of this
	 * member, so the TTL is raised to the minimum before the request is logged. All
	 * members then store the same TTL. Any thread.
	 * @param requestedSeconds the requested TTL, can be 0 or negative
	 * @return the requested TTL, or the minimum if that is longer
	 */
	public long ttlToGrant(long requestedSeconds) {
		return Math.max(requestedSeconds, this.minTtlSeconds);
	}

	/**
	 * Creates a lease. Apply thread.
	 * @param id the lease's id, not 0
	 * @param ttlSeconds its TTL, see {@link #ttlToGrant}; a value below 1 is stored as 1
	 * @param batch stores the lease
	 * @return the lease
	 * @throws dev.kvserver.api.EtcdException {@code LEASE_TTL_TOO_LARGE},
	 * {@code LEASE_EXISTS}, in this order
	 */
	public Lease grant(long id, long ttlSeconds, WriteBatch batch) {
		if (ttlSeconds > MAX_TTL_SECONDS) {
			throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
		}
		if (exists(id)) {
			throw EtcdError.LEASE_EXISTS.exception();
		}
		Lease lease = new Lease(id, Math.max(ttlSeconds, 1));
		batch.put(Bucket.LEASE, storedKey(id), encode(lease));
		add(lease);
		this.metrics.granted().increment();
		this.metrics.ttls().observe(lease.ttlSeconds());
		return lease;
	}

	/**
	 * Whether a lease exists after the requests that were applied so far. Apply thread.
	 * @param id the id; 0 never exists
	 * @return {@code true} if it exists
	 */
	public boolean exists(long id) {
		return current(id) != null;
	}

	/**
	 * The keys of a lease after the requests that were applied so far. Apply thread.
	 * @param id the id
	 * @return the keys in ascending order; none if the lease does not exist. The arrays
	 * are shared and must not be changed
	 */
	public List<byte[]> attachedKeys(long id) {
		Lease lease = current(id);
		return (lease != null) ? lease.stagedKeys() : List.of();
	}

	/**
	 * Checks that a lease, if it exists, has the expected keys. Apply thread.
	 * @param id the id
	 * @param hash the {@link Lease#hash} of the expected keys, 0 for any keys
	 * @throws dev.kvserver.api.EtcdException {@code LEASE_KEYS_CHANGED}
	 */
	public void checkKeys(long id, long hash) {
		Lease lease = (hash != 0) ? current(id) : null;
		if (lease != null && lease.stagedKeysHash() != hash) {
			throw EtcdError.LEASE_KEYS_CHANGED.exception();
		}
	}

	/**
	 * Revokes a lease. Apply thread; the caller deletes the keys.
	 * @param id the id
	 * @param batch deletes the stored lease
	 * @throws dev.kvserver.api.EtcdException {@code LEASE_NOT_FOUND}
	 */
	public void revoke(long id, WriteBatch batch) {
		Lease lease = current(id);
		if (lease == null) {
			throw EtcdError.LEASE_NOT_FOUND.exception();
		}
		batch.delete(Bucket.LEASE, storedKey(id));
		this.revoked.add(lease);
		this.metrics.revoked().increment();
		lease.revoke();
	}

	/**
	 * Sets the remaining time with which a lease starts after a restart. The current
	 * deadline is not changed. Apply thread.
	 * @param id the id; ignored if the lease does not exist
	 * @param remainingSeconds the time, 0 for the full TTL
	 * @param batch stores it
	 */
	public void checkpoint(long id, long remainingSeconds, WriteBatch batch) {
		Lease lease = current(id);
		if (lease == null) {
			return;
		}
		lease.checkpoint(withinTtl(remainingSeconds, lease.ttlSeconds()));
		// A reset is always stored, since there may be an older checkpoint.
		if (this.checkpointsStored || remainingSeconds == 0) {
			batch.put(Bucket.LEASE, storedKey(id), encode(lease));
		}
	}

	/**
	 * Attaches a key to a lease, unless the key is already attached. Apply thread.
	 * @param id the id; 0 does nothing
	 * @param key the key, which must not be changed afterwards
	 * @throws IllegalStateException if there is no such lease
	 */
	public void attach(long id, byte[] key) {
		if (id == 0) {
			return;
		}
		Lease lease = current(id);
		if (lease == null) {
			throw new IllegalStateException("attach to lease " + id + " (expected: an existing lease)");
		}
		if (lease.attach(key)) {
			this.withChangedKeys.add(lease);
		}
	}

	/**
	 * Detaches a key from a lease. Does nothing if the key is not attached or the lease
	 * does not exist. For example, a revoked lease no longer exists when its keys are
	 * deleted. Apply thread.
	 * @param id the id; 0 does nothing
	 * @param key the key
	 */
	public void detach(long id, byte[] key) {
		Lease lease = (id != 0) ? current(id) : null;
		if (lease != null && lease.detach(key)) {
			this.withChangedKeys.add(lease);
		}
	}

	/**
	 * Makes the changes since the last call visible to readers, and passes them to the
	 * lease thread. Called by the apply thread, after the store has published its own
	 * changes and before responses are sent.
	 */
	public void publish() {
		for (int i = 0; i < this.withChangedKeys.size(); i++) {
			this.withChangedKeys.get(i).publishKeys();
		}
		this.withChangedKeys.clear();
		if (this.granted.isEmpty() && this.revoked.isEmpty()) {
			return;
		}
		// Publish the new leases first, so that readers always find an id that this batch
		// has revoked and granted again.
		this.published.putAll(this.staged);
		this.staged.clear();
		for (int i = 0; i < this.revoked.size(); i++) {
			Lease lease = this.revoked.get(i);
			this.published.remove(lease.id(), lease);
		}
		this.changes.add(new LeaseChanges(this.granted, this.revoked));
		this.granted = new ArrayList<>();
		this.revoked = new ArrayList<>();
		changed();
	}

	/**
	 * Renews a lease. Any thread; never blocks.
	 * @param id the id
	 * @param nowNanos the clock's time
	 * @param late receives the outcome if the result is {@link #LATER}. For an expired
	 * lease, it is called after the lease and its keys were removed. For a lease with a
	 * checkpoint, it is called after the checkpoint was reset
	 * @return the TTL from now on in seconds; 0 if the lease does not exist; or
	 * {@link #LATER}
	 */
	public long renew(long id, long nowNanos, RenewalCallback late) {
		Lease lease = find(id);
		if (lease == null) {
			return 0;
		}
		if (!lease.renew(nowNanos)) {
			return lease.whenRemoved(late) ? LATER : 0;
		}
		this.metrics.renewed().increment();
		if (lease.isCheckpointed()) {
			this.pendingRenewals.add(lease, late);
			changed();
			return LATER;
		}
		return lease.ttlSeconds();
	}

	/**
	 * Restarts a lease's TTL for a logged renewal, even if the lease has already expired
	 * on this member. The log must then ignore any revocation that was decided before the
	 * renewal. Any thread; never blocks.
	 * @param id the id; ignored if the lease does not exist
	 * @param nowNanos the clock's time
	 */
	public void restart(long id, long nowNanos) {
		Lease lease = find(id);
		if (lease != null) {
			lease.extend(nowNanos);
			this.metrics.renewed().increment();
			changed();
		}
	}

	/**
	 * Restarts the timers of all leases after a period in which renewals were not
	 * possible. Each timer starts with the lease's full TTL, or with the time recorded in
	 * its last checkpoint. No lease is shortened. Any thread; O(n).
	 * @param fromNanos the clock's time at which the timers start, which can be in the
	 * future
	 */
	public void restartAll(long fromNanos) {
		this.published.values().forEach((lease) -> lease.extend(fromNanos));
		changed();
	}

	/**
	 * Postpones the deadlines of all leases after a period in which renewals were
	 * delayed. This includes leases that have already expired on this member. Any thread;
	 * O(n).
	 * @param nanos the time to add
	 * @param renewalNanos limits the extension: no lease gets a later deadline than if it
	 * were renewed at this clock time
	 */
	public void prolongAll(long nanos, long renewalNanos) {
		this.published.values().forEach((lease) -> lease.prolong(nanos, renewalNanos));
		changed();
	}

	/**
	 * Finds a lease as of the published revision. Any thread.
	 * @param id the id
	 * @return the lease, or {@code null} if there is none
	 */
	public @Nullable Lease find(long id) {
		return this.published.get(id);
	}

	/**
	 * All leases, as of the published revision or later. Any thread.
	 * @return a live view without order
	 */
	public Collection<Lease> leases() {
		return Collections.unmodifiableCollection(this.published.values());
	}

	/** The number of leases. Any thread. */
	public int count() {
		return this.published.size();
	}

	/**
	 * The heap memory that leases use. Their keys are excluded, since the store counts
	 * them. Any thread.
	 * @return bytes, an estimate
	 */
	public long heapBytes() {
		return (long) count() * LEASE_BYTES;
	}

	/**
	 * The ids of all leases, ordered by remaining time and then by id. Any thread; O(n
	 * log n).
	 * @param nowNanos the clock's time
	 * @return the ids, the next one to expire first
	 */
	public long[] idsByRemaining(long nowNanos) {
		// The time is read only once, since renewals may change it during the sort.
		return this.published.values()
			.stream()
			.map((lease) -> new Remaining(lease.id(), lease.remainingNanos(nowNanos)))
			.sorted(Comparator.comparingLong(Remaining::nanos).thenComparingLong(Remaining::id))
			.mapToLong(Remaining::id)
			.toArray();
	}

	public LeaseMetrics metrics() {
		return this.metrics;
	}

	/** Wakes the lease thread. Any thread. */
	void changed() {
		this.onChange.run();
	}

	PendingRenewals pendingRenewals() {
		return this.pendingRenewals;
	}

	/** The next published changes, for the lease thread. */
	@Nullable LeaseChanges pollChanges() {
		return this.changes.poll();
	}

	private void add(Lease lease) {
		this.staged.put(lease.id(), lease);
		this.granted.add(lease);
	}

	/** Returns a lease as the apply thread sees it, including staged changes. */
	private @Nullable Lease current(long id) {
		Lease lease = this.staged.isEmpty() ? null : this.staged.get(id);
		if (lease == null) {
			lease = this.published.get(id);
		}
		return (lease == null || lease.isRevoked()) ? null : lease;
	}

	private Lease decode(byte[] key, byte[] value) {
		try {
			var stored = dev.kvserver.proto.leasepb.Lease.parseFrom(value);
			if (Arrays.equals(key, storedKey(stored.getID()))) {
				long ttl = Math.max(1, Math.min(stored.getTTL(), MAX_TTL_SECONDS));
				return new Lease(stored.getID(), ttl, withinTtl(stored.getRemainingTTL(), ttl));
			}
			throw new StorageException("lease bucket: the entry of another id contains lease " + stored.getID(), null);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("lease bucket: an entry is not a lease", ex);
		}
	}

	private static long withinTtl(long remainingSeconds, long ttlSeconds) {
		return Math.max(0, Math.min(remainingSeconds, ttlSeconds));
	}

	private static byte[] encode(Lease lease) {
		return dev.kvserver.proto.leasepb.Lease.newBuilder()
			.setID(lease.id())
			.setTTL(lease.ttlSeconds())
			.setRemainingTTL(lease.checkpointSeconds())
			.build()
			.toByteArray();
	}

	private static byte[] storedKey(long id) {
		return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
	}

	/** A lease with its remaining time, for sorting. */
	private record Remaining(long id, long nanos) {

	}

}
