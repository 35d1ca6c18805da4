package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leases that delete sessions. Sessions that end in the same second share one. It is
 * never renewed: a session that is used moves to a later lease.
 * <p>
 * A lease gets its full time again when the server restarts or the leader changes, so a
 * long one might never expire. Each lease therefore has a key with its end, and every
 * instance of the application revokes those that are overdue. Thread-safe.
 */
final class SessionLeases {

	private static final Logger logger = LoggerFactory.getLogger(SessionLeases.class);

	/** Limits the size of the revision that deletes the keys of a lease. */
	static final int SESSIONS_MAX = 500;

	private static final int SWEPT_MAX = 100;

	private static final Duration SWEEP_INTERVAL_MAX = Duration.ofMinutes(1);

	private final KvClient client;

	private final SessionKeys keys;

	/** The lease to which this instance adds sessions, for each end. */
	private final NavigableMap<Long, OpenLease> open = new TreeMap<>();

	SessionLeases(KvClient client, SessionKeys keys) {
		this.client = client.background();
		this.keys = keys;
	}

	/**
	 * Returns a lease for one more session. It may have been revoked, so a transaction
	 * has to check that its key exists.
	 */
	synchronized CompletableFuture<Lease> endingAt(long endSeconds) {
		OpenLease current = this.open.get(endSeconds);
		if (current == null || current.sessions == SESSIONS_MAX || current.lease.isCompletedExceptionally()) {
			long nowSeconds = this.client.timer().now().getEpochSecond();
			this.open.headMap(nowSeconds).clear();
			current = new OpenLease(grant(endSeconds, Math.max(1, endSeconds - nowSeconds)));
			this.open.put(endSeconds, current);
		}
		current.sessions++;
		return current.lease;
	}

	private CompletableFuture<Lease> grant(long endSeconds, long ttlSeconds) {
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
		return withTimeout(this.client.store().leaseGrant(request)).thenCompose((granted) -> {
			long id = granted.getID();
			Lease lease = new Lease(id, this.keys.leases(endSeconds) + Long.toHexString(id));
			RequestOp put = SessionRequests.put(lease.key(), ByteString.EMPTY, id);
			return this.client.txnAsync(TxnRequest.newBuilder().addSuccess(put).build())
				.handle((response, failure) -> unlessGone(failure, lease));
		});
	}

	/** Stops handing out a lease whose key does not exist. */
	synchronized void forget(Lease lost) {
		this.open.values()
			.removeIf((each) -> each.lease.isDone()
					&& (each.lease.isCompletedExceptionally() || each.lease.join().equals(lost)));
	}

	/** Deletes the keys of a lease, unless it has already ended. */
	CompletableFuture<Long> revoke(long id) {
		return withTimeout(this.client.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()))
			.handle((response, failure) -> unlessGone(failure, id));
	}

	private static <T> T unlessGone(@Nullable Throwable failure, T result) {
		Throwable cause = (failure instanceof CompletionException) ? failure.getCause() : failure;
		if (cause == null || (cause instanceof EtcdException ex && ex.error() == EtcdError.LEASE_NOT_FOUND)) {
			return result;
		}
		throw new CompletionException(cause);
	}

	/** The store of an embedded server has no timeout. */
	private <T> CompletableFuture<T> withTimeout(CompletableFuture<T> response) {
		long millis = this.client.requestTimeout().toMillis();
		return response.copy()
			.orTimeout(millis, TimeUnit.MILLISECONDS)
			.exceptionallyCompose((failure) -> !(failure instanceof TimeoutException) ? response
					: CompletableFuture.supplyAsync(() -> {
						throw new KvTimeoutException("No response within " + millis + " ms");
					}));
	}

	/** Revokes overdue leases, and returns the time until the next call. Never fails. */
	CompletableFuture<Duration> sweep() {
		long lastSeconds = this.client.timer().now().plus(SWEEP_INTERVAL_MAX).getEpochSecond();
		RangeRequest.Builder soon = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(this.keys.leasePrefix()))
			.setRangeEnd(ByteString.copyFromUtf8(this.keys.leases(lastSeconds + 1)))
			.setLimit(SWEPT_MAX);
		return withTimeout(this.client.store().range(soon.build())).thenCompose(this::revokeOverdue)
			.exceptionally((failure) -> {
				logger.debug("Overdue sessions were not deleted", failure);
				return this.client.requestTimeout();
			});
	}

	private CompletableFuture<Duration> revokeOverdue(RangeResponse leases) {
		Instant now = this.client.timer().now();
		Duration pause = leases.getMore() ? Duration.ZERO : SWEEP_INTERVAL_MAX;
		CompletableFuture<?> revoked = CompletableFuture.completedFuture(null);
		for (KeyValue lease : leases.getKvsList()) {
			String end = lease.getKey().toStringUtf8().substring(this.keys.leasePrefix().length()).split("/", -1)[0];
			Duration left = Duration.between(now, Instant.ofEpochSecond(Long.parseLong(end)));
			if (left.compareTo(Duration.ZERO) > 0) {
				pause = left;
				break;
			}
			// A key without a lease, as a copy of the data has, would be read forever.
			revoked = revoked.thenCompose((previous) -> (lease.getLease() != 0) ? revoke(lease.getLease())
					: this.client.deleteAsync(lease.getKey().toStringUtf8()).thenApply((deleted) -> 0L));
		}
		Instant next = now.plus(pause);
		return revoked.thenApply((last) -> Duration.between(this.client.timer().now(), next))
			.thenApply((left) -> left.isNegative() ? Duration.ZERO : left);
	}

	/**
	 * A lease of sessions.
	 *
	 * @param id its id
	 * @param key the key that exists as long as the lease
	 */
	record Lease(long id, String key) {
	}

	private static final class OpenLease {

		private final CompletableFuture<Lease> lease;

		private int sessions;

		OpenLease(CompletableFuture<Lease> lease) {
			this.lease = lease;
		}

	}

}
