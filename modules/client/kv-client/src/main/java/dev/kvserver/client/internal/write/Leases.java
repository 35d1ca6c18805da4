package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;

/**
 * Grants and revokes the leases that a feature owns, through the {@link WriteExecutor}.
 * The leases that it keeps alive are revoked when the client is closed. Keys that merely
 * expire get their leases from {@link Write#expiring}. Thread-safe; only {@link #close}
 * blocks.
 */
public final class Leases {

	private final WriteExecutor executor;

	private final ClientScheduler scheduler;

	private final Set<KeepAliveLease> kept;

	private Leases(WriteExecutor executor, ClientScheduler scheduler, Set<KeepAliveLease> kept) {
		this.executor = executor;
		this.scheduler = scheduler;
		this.kept = kept;
	}

	public Leases(WriteExecutor executor, ClientScheduler scheduler) {
		this(executor, scheduler, ConcurrentHashMap.newKeySet());
	}

	/**
	 * Grants a lease, and renews it until it or the client is closed.
	 * @param listener notified if the lease is lost
	 * @throws IllegalStateException if the client is closed
	 */
	public CompletableFuture<KvLease> keepAlive(Duration timeToLive, Consumer<KvLease> listener) {
		return grantAndKeep(Requests.leaseGrant(timeToLive), false, listener).thenApply(KvLease.class::cast);
	}

	/**
	 * Like {@link #keepAlive}, for the lease of a lock. A full store grants this lease
	 * from its reserve.
	 */
	public CompletableFuture<KeepAliveLease> keepAliveForLock(Duration timeToLive, Consumer<KvLease> listener) {
		return grantAndKeep(Requests.leaseGrant(timeToLive), true, listener);
	}

	private CompletableFuture<KeepAliveLease> grantAndKeep(LeaseGrantRequest request, boolean usesReserve,
			Consumer<KvLease> listener) {
		this.scheduler.checkOpen();
		if (!this.scheduler.started().isDone()) {
			// Wait for the start first, or the delay would count against the lease's TTL.
			return this.scheduler.started().thenCompose((started) -> grantAndKeep(request, usesReserve, listener));
		}
		long sent = this.scheduler.timer().nanoTime();
		return this.executor.grant(request, usesReserve).thenApply((granted) -> keep(granted, sent, listener));
	}

	private KeepAliveLease keep(LeaseGrantResponse granted, long sent, Consumer<KvLease> listener) {
		KeepAliveLease lease = new KeepAliveLease(this.executor.background(), this.scheduler, listener, granted, sent,
				this.kept::remove);
		this.kept.add(lease);
		lease.start();
		if (this.scheduler.isClosed()) {
			lease.close();
		}
		return lease;
	}

	/** Grants a lease for a lock without renewing it, and returns its id. */
	public CompletableFuture<Long> grantForLock(Duration timeToLive) {
		return this.executor.grant(Requests.leaseGrant(timeToLive), true).thenApply(LeaseGrantResponse::getID);
	}

	/**
	 * Grants the lease with an id for which instances compete, or fails with
	 * {@code LEASE_EXISTS}. If the response is lost, the call fails, and the lease is
	 * revoked regardless of who holds it.
	 */
	public CompletableFuture<LeaseGrantResponse> claim(long id, Duration timeToLive) {
		LeaseGrantRequest request = Requests.leaseGrant(timeToLive).toBuilder().setID(id).build();
		return this.executor.sender().grant(request).whenComplete((granted, failure) -> {
			if (failure != null && CallFailures.isConnectionLost(failure)) {
				var unused = Futures.detached(() -> revoke(id));
			}
		});
	}

	/** Looks up a lease, whose granted time to live is 0 if it does not exist. */
	public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id) {
		return this.executor.sender().timeToLive(id);
	}

	/** Revokes a lease, if it exists, which deletes its keys. */
	public CompletableFuture<?> revoke(long id) {
		return this.executor.revoke(id);
	}

	/**
	 * Immediately renews the kept-alive leases whose ids match, which detects whether
	 * they are lost.
	 */
	public List<CompletableFuture<?>> renew(LongPredicate ids) {
		return this.kept.stream()
			.filter((lease) -> ids.test(lease.id()))
			.<CompletableFuture<?>>map(KeepAliveLease::sendRenewal)
			.toList();
	}

	/** Returns a view whose requests start no traces. */
	public Leases background() {
		return new Leases(this.executor.background(), this.scheduler, this.kept);
	}

	/**
	 * Revokes the leases that are kept alive, and blocks for at most the request timeout.
	 * Those that are not revoked by then expire, and so do those that work still relies
	 * on.
	 */
	public void close() {
		CompletableFuture
			.allOf(this.kept.stream().map(KeepAliveLease::closeWithClient).toArray(CompletableFuture<?>[]::new))
			.completeOnTimeout(null, TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout()),
					TimeUnit.NANOSECONDS)
			.join();
	}

}
