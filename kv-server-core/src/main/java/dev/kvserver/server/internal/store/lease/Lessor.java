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
 * and sees its own changes immediately. Other threads must not, since the store's changes
 * are only visible after the whole batch: a reader could see that a lease is revoked, and
 * still find its keys. So changes are staged. {@link #publish()}, which is called after
 * the changes of the store were published, makes them visible and passes them to the
 * lease thread. That thread also starts the time of new leases, since the apply thread
 * has no clock.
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

	/** The leases granted by the current batch, the last one of each id. */
	private final Map<Long, Lease> staged = new HashMap<>();

	private final List<Lease> withChangedKeys = new ArrayList<>();

	private List<Lease> granted = new ArrayList<>();

	private List<Lease> revoked = new ArrayList<>();

	/**
	 * Limited by the number of leases, since each is added twice: granted and revoked.
	 */
	private final Queue<LeaseChanges> changes = new ConcurrentLinkedQueue<>();

	private final PendingRenewals pendingRenewals = new PendingRenewals();

	private Runnable onChange = () -> {
	};

	/**
	 * Creates an empty lessor.
	 * @param minTtlSeconds the minimum for {@link #ttlToGrant}, at least 1; etcd's is 1.5
	 * election timeouts, 2 by default
	 * @param checkpointsStored whether {@link #checkpoint} stores the remaining time of
	 * leases; if not, it is lost with the entry in the log
	 */
	public Lessor(long minTtlSeconds, boolean checkpointsStored) {
		this.minTtlSeconds = minTtlSeconds;
		this.checkpointsStored = checkpointsStored;
	}

	/**
	 * Sets a callback for changes that the lease thread has to process. Must be called
	 * before the apply thread starts.
	 * @param onChange run by any thread, among them the apply thread at the end of
	 * {@link #publish()}; must not block
	 */
	public void onChange(Runnable onChange) {
		this.onChange = onChange;
	}

	/**
	 * Reads the stored leases into an empty lessor, each with its full TTL, or with the
	 * remaining time of its newest checkpoint. Then the caller must attach the existing
	 * keys and call {@link #publish()}. Called before the apply thread starts, or by it;
	 * blocks on the disk.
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
	 * member, so it must be in the log: all members store the same TTL. Any thread.
	 * @param requestedSeconds the requested TTL, can be 0 or negative
	 * @return the requested TTL, or the minimum if that is longer
	 */
	public long ttlToGrant(long requestedSeconds) {
		return Math.max(requestedSeconds, this.minTtlSeconds);
	}

	/**
	 * Creates a lease. Apply thread.
	 * @param id the lease's id, not 0
	 * @param ttlSeconds its TTL, see {@link #ttlToGrant}; at least 1 is stored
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
	 * @param hash their {@link Lease#hash}, 0 for any keys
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
	 * @return the keys of the lease, in ascending order
	 * @throws dev.kvserver.api.EtcdException {@code LEASE_NOT_FOUND}
	 */
	public List<byte[]> revoke(long id, WriteBatch batch) {
		Lease lease = current(id);
		if (lease == null) {
			throw EtcdError.LEASE_NOT_FOUND.exception();
		}
		batch.delete(Bucket.LEASE, storedKey(id));
		this.revoked.add(lease);
		this.metrics.revoked().increment();
		return lease.revoke();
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
	 * Attaches a key to a lease, unless it is attached. Apply thread.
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
	 * Detaches a key from a lease. Does nothing if the lease does not exist, as when the
	 * keys of a revoked lease are deleted, or the key is not attached. Apply thread.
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
	 * lease thread. Called by the apply thread, after the changes of the store were
	 * published and before responses are sent.
	 */
	public void publish() {
		for (int i = 0; i < this.withChangedKeys.size(); i++) {
			this.withChangedKeys.get(i).publishKeys();
		}
		this.withChangedKeys.clear();
		if (this.granted.isEmpty() && this.revoked.isEmpty()) {
			return;
		}
		// New leases first, so that an id that is granted again is never missing.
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
	 * @param late receives the outcome if the result is {@link #LATER}: for an expired
	 * lease, after it was removed with its keys; for a lease with a checkpoint, after
	 * that was reset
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
	 * Starts the time to live again for a renewal that is in the log, even if the lease
	 * has expired here. The log must then ignore a revocation that was decided before.
	 * Any thread; never blocks.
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
	 * Starts the time of all leases again, with their TTL or their last checkpoint, since
	 * renewals were not possible. No lease gets shorter. Any thread; O(n).
	 * @param fromNanos the clock's time from which they run, which can be in the future
	 */
	public void restartAll(long fromNanos) {
		this.published.values().forEach((lease) -> lease.extend(fromNanos));
		changed();
	}

	/**
	 * Moves the deadlines of all leases, also of those that have expired here, since
	 * renewals were held up. Any thread; O(n).
	 * @param nanos the time to add
	 * @param renewalNanos no lease gains more than by a renewal at this time of the clock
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
	 * The memory that leases need on the heap. The store counts their keys. Any thread.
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

	/** The lease after the requests that were applied so far. */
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
