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
 * Grants leases through the {@link WriteExecutor}. The leases that it keeps alive are
 * revoked when the client is closed.
 */
public final class LeaseKeeper implements Leases {

	private final WriteExecutor executor;

	private final ClientScheduler scheduler;

	private final Set<KeepAliveLease> kept;

	private LeaseKeeper(WriteExecutor executor, ClientScheduler scheduler, Set<KeepAliveLease> kept) {
		this.executor = executor;
		this.scheduler = scheduler;
		this.kept = kept;
	}

	public LeaseKeeper(WriteExecutor executor, ClientScheduler scheduler) {
		this(executor, scheduler, ConcurrentHashMap.newKeySet());
	}

	@Override
	public CompletableFuture<KvLease> keepAlive(Duration timeToLive, Consumer<KvLease> listener) {
		return grantAndKeep(Requests.leaseGrant(timeToLive), false, listener).thenApply(KvLease.class::cast);
	}

	@Override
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

	@Override
	public CompletableFuture<Long> grantForLock(Duration timeToLive) {
		return this.executor.grant(Requests.leaseGrant(timeToLive), true).thenApply(LeaseGrantResponse::getID);
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> claim(long id, Duration timeToLive) {
		LeaseGrantRequest request = Requests.leaseGrant(timeToLive).toBuilder().setID(id).build();
		return this.executor.sender().grant(request).whenComplete((granted, failure) -> {
			if (failure != null && CallFailures.isConnectionLost(failure)) {
				var unused = Futures.detached(() -> revoke(id));
			}
		});
	}

	@Override
	public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id) {
		return this.executor.sender().timeToLive(id);
	}

	@Override
	public CompletableFuture<?> revoke(long id) {
		return this.executor.revoke(id);
	}

	@Override
	public List<CompletableFuture<?>> renew(LongPredicate ids) {
		return this.kept.stream()
			.filter((lease) -> ids.test(lease.id()))
			.<CompletableFuture<?>>map(KeepAliveLease::sendRenewal)
			.toList();
	}

	@Override
	public Leases background() {
		return new LeaseKeeper(this.executor.background(), this.scheduler, this.kept);
	}

	/**
	 * Revokes the leases that are kept alive, and blocks for at most the request timeout.
	 * Those that are not revoked by then expire.
	 */
	public void close() {
		CompletableFuture.allOf(this.kept.stream().map(KeepAliveLease::release).toArray(CompletableFuture<?>[]::new))
			.completeOnTimeout(null, TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout()),
					TimeUnit.NANOSECONDS)
			.join();
	}

}
