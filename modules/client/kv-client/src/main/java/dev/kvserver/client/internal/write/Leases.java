package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import dev.kvserver.client.lease.KvLease;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;

/**
 * Grants and revokes the leases that a feature owns. Keys that merely expire get theirs
 * from {@link Write#expiring}. Thread-safe; no method blocks.
 */
public interface Leases {

	/**
	 * Grants a lease, and renews it until it or the client is closed.
	 * @param listener learns of its loss
	 * @throws IllegalStateException if the client is closed
	 */
	CompletableFuture<KvLease> keepAlive(Duration timeToLive, Consumer<KvLease> listener);

	/**
	 * The same for the lease of a lock, which a full store grants from its reserve.
	 */
	CompletableFuture<KeepAliveLease> keepAliveForLock(Duration timeToLive, Consumer<KvLease> listener);

	/** Grants the lease of a lock that is not renewed, and returns its id. */
	CompletableFuture<Long> grantForLock(Duration timeToLive);

	/**
	 * Grants the lease with an id for which instances compete, or fails with
	 * {@code LEASE_EXISTS}. If the response is lost, it fails, and the lease is revoked,
	 * whoever has it.
	 */
	CompletableFuture<LeaseGrantResponse> claim(long id, Duration timeToLive);

	/** Looks up a lease, whose granted time to live is 0 if it does not exist. */
	CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id);

	/** Ends a lease with its keys, if it exists. */
	CompletableFuture<?> revoke(long id);

	/** Renews certain leases that are kept alive now, which detects their loss. */
	List<CompletableFuture<?>> renew(LongPredicate ids);

	/** Returns a view whose requests start no traces. */
	Leases background();

}
