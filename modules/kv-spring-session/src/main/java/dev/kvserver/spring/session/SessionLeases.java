package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.ExpiringLeases;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Revokes the leases of sessions that have ended. Sessions that end in the same second
 * share a lease of the client. It is never renewed: a session that is used moves to a
 * later one.
 * <p>
 * A lease gets more time when the server restarts or the leader changes, which would
 * delay the events of its sessions. Each lease therefore has a key with its end, and
 * every instance of the application revokes those that are overdue. Thread-safe.
 */
final class SessionLeases {

	private static final Logger logger = LoggerFactory.getLogger(SessionLeases.class);

	private static final int SWEPT_MAX = 100;

	private static final Duration SWEEP_INTERVAL_MAX = Duration.ofMinutes(1);

	private final ClientContext client;

	private final SessionKeys keys;

	/**
	 * The leases whose key this instance has written. Ids would not do, since that of a
	 * revoked lease can be granted again.
	 */
	private final Set<ExpiringLeases.Shared> registered = Collections
		.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

	SessionLeases(ClientContext client, SessionKeys keys) {
		this.client = client.background();
		this.keys = keys;
	}

	/** The operation that creates the key of a lease, unless it exists. */
	RequestOp register(long lease) {
		long endSeconds = Objects.requireNonNull(DeadlineLeases.deadline(lease)).getEpochSecond();
		// Without "id-", the key would have the same format as the key of a lock.
		String key = this.keys.leases(endSeconds) + "id-" + Long.toHexString(lease);
		return Requests.op(Requests.txnIf(Requests.modifiedAt(Keys.of(key), 0),
				Requests.putOp(Keys.of(key), ByteString.EMPTY, lease)));
	}

	/** Notes that a transaction with {@link #register} has succeeded. */
	void setRegistered(ExpiringLeases.Shared lease) {
		this.registered.add(lease);
	}

	boolean isRegistered(ExpiringLeases.Shared lease) {
		return this.registered.contains(lease);
	}

	/** Revokes overdue leases, and returns the time until the next call. Never fails. */
	CompletableFuture<Duration> sweep() {
		long lastSeconds = this.client.timer().now().plus(SWEEP_INTERVAL_MAX).getEpochSecond();
		RangeRequest.Builder soon = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(this.keys.leasePrefix()))
			.setRangeEnd(ByteString.copyFromUtf8(this.keys.leases(lastSeconds + 1)))
			.setLimit(SWEPT_MAX);
		return this.client.txnAsync(TxnRequest.newBuilder().addSuccess(Requests.op(soon.build())).build())
			.thenCompose((response) -> revokeOverdue(response.getResponses(0).getResponseRange()))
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
			// A malformed key is deleted, or it would hold up all keys after it.
			boolean valid = end.matches("\\d{12}");
			Duration left = valid ? Duration.between(now, Instant.ofEpochSecond(Long.parseLong(end))) : Duration.ZERO;
			if (left.compareTo(Duration.ZERO) > 0) {
				pause = left;
				break;
			}
			// A key without a lease, as a copy of the data has, would be read forever.
			revoked = revoked
				.thenCompose((previous) -> (valid && lease.getLease() != 0) ? this.client.revokeAsync(lease.getLease())
						: this.client.deleteAsync(Requests.delete(lease.getKey())).thenApply((count) -> count > 0));
		}
		Instant next = now.plus(pause);
		return revoked.thenApply((last) -> Duration.between(this.client.timer().now(), next))
			.thenApply((left) -> left.isNegative() ? Duration.ZERO : left);
	}

}
