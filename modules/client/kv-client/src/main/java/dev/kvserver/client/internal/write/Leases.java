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
 * Grants and revokes the leases that a feature owns. Keys that merely expire get their
 * leases from {@link Write#expiring}. Thread-safe; no method blocks.
 */
public interface Leases {

	/**
	 * Grants a lease, and renews it until it or the client is closed.
	 * @param listener notified if the lease is lost
	 * @throws IllegalStateException if the client is closed
	 */
	CompletableFuture<KvLease> keepAlive(Duration timeToLive, Consumer<KvLease> listener);

	/**
	 * Like {@link #keepAlive}, for the lease of a lock. A full store grants this lease
	 * from its reserve.
	 */
	CompletableFuture<KeepAliveLease> keepAliveForLock(Duration timeToLive, Consumer<KvLease> listener);

	/** Grants a lease for a lock without renewing it, and returns its id. */
	CompletableFuture<Long> grantForLock(Duration timeToLive);

	/**
	 * Grants the lease with an id for which instances compete, or fails with
	 * {@code LEASE_EXISTS}. If the response is lost, the call fails, and the lease is
	 * revoked regardless of who holds it.
	 */
	CompletableFuture<LeaseGrantResponse> claim(long id, Duration timeToLive);

	/** Looks up a lease, whose granted time to live is 0 if it does not exist. */
	CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id);

	/** Revokes a lease, if it exists, which deletes its keys. */
	CompletableFuture<?> revoke(long id);

	/**
	 * Immediately renews the kept-alive leases whose ids match, which detects whether
	 * they are lost.
	 */
	List<CompletableFuture<?>> renew(LongPredicate ids);

	/** Returns a view whose requests start no traces. */
	Leases background();

}
