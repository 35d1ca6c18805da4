package dev.kvserver.spring.boot.autoconfigure.coordination;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.BlockingCall;
import dev.kvserver.api.coordination.QueueKeys;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * ShedLock's provider of locks, which are the same as those of {@code KvLocks}. A lock
 * ends at a fixed time, so its lease is not renewed. To extend a lock, or to keep it for
 * its minimum time, the key is attached to another lease. Leases last for whole seconds,
 * so this instance revokes the latter at the exact time if it is still running. The end
 * is also the value of the key, since leases start again when the leader of a cluster
 * changes.
 */
final class ShedLockProvider implements ExtensibleLockProvider {

	/** The clocks of other instances may be ahead by so much. */
	private static final Duration CLOCK_DIFFERENCE = Duration.ofSeconds(10);

	private final KvClient client;

	private final String prefix;

	ShedLockProvider(KvClient client, String prefix) {
		this.client = client;
		this.prefix = prefix;
	}

	/** Does not write anything if the lock is taken. */
	@Override
	public Optional<SimpleLock> lock(LockConfiguration configuration) {
		ByteString name = ByteString.copyFromUtf8(this.prefix + LockNames.escape(configuration.getName()));
		ByteString queue = QueueKeys.prefix(name);
		if (isTaken(queue)) {
			return Optional.empty();
		}
		long lease = grant(configuration.getLockAtMostUntil());
		ByteString key = QueueKeys.key(queue, lease);
		TxnRequest take = TxnRequest.newBuilder()
			.addCompare(QueueKeys.none(queue))
			.addSuccess(QueueKeys.put(key, end(configuration.getLockAtMostUntil()), lease))
			.build();
		Optional<SimpleLock> taken = Optional.empty();
		try {
			TxnResponse response = write(take);
			if (response.getSucceeded()) {
				taken = Optional.of(new Held(configuration, key, response.getHeader().getRevision(), lease));
			}
			return taken;
		}
		finally {
			if (taken.isEmpty()) {
				revokeLater(lease);
			}
		}
	}

	private boolean isTaken(ByteString queue) {
		List<KeyValue> oldest = await(this.client.store().range(QueueKeys.oldest(queue)), "The lock cannot be read")
			.getKvsList();
		return !oldest.isEmpty() && !(hasEnded(oldest.get(0)) && delete(oldest.get(0)));
	}

	private static ByteString end(Instant until) {
		return ByteString.copyFromUtf8(until.toString());
	}

	/** Keys of {@code KvLocks} have no value. */
	private static boolean hasEnded(KeyValue key) {
		try {
			return Instant.parse(key.getValue().toStringUtf8()).plus(CLOCK_DIFFERENCE).isBefore(ClockProvider.now());
		}
		catch (DateTimeParseException ex) {
			return false;
		}
	}

	/** Deletes a key unless the lock was extended meanwhile. */
	private boolean delete(KeyValue key) {
		return write(TxnRequest.newBuilder()
			.addCompare(Compare.newBuilder()
				.setKey(key.getKey())
				.setTarget(Compare.CompareTarget.MOD)
				.setModRevision(key.getModRevision()))
			.addSuccess(QueueKeys.delete(key.getKey()))
			.build()).getSucceeded();
	}

	private <T> T await(CompletableFuture<T> response, String problem) {
		try {
			return BlockingCall.await(response, this.client.requestTimeout());
		}
		catch (RuntimeException ex) {
			throw new LockException(problem, ex);
		}
	}

	private long grant(Instant until) {
		Duration timeToLive = Duration.between(ClockProvider.now(), until);
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
			.setTTL(Math.max(1, timeToLive.plusSeconds(1).minusNanos(1).toSeconds()))
			.build();
		return await(this.client.store().leaseGrant(request), "No lease was granted").getID();
	}

	private TxnResponse write(TxnRequest request) {
		return await(this.client.store().txn(request), "The lock cannot be written");
	}

	/** If this fails, the lease expires. */
	@SuppressWarnings("FutureReturnValueIgnored")
	private void revokeLater(long lease) {
		revoke(lease);
	}

	private CompletableFuture<LeaseRevokeResponse> revoke(long lease) {
		return this.client.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
	}

	/** An acquired lock. */
	private final class Held extends AbstractSimpleLock {

		private final ByteString key;

		private final long token;

		private final long lease;

		Held(LockConfiguration configuration, ByteString key, long token, long lease) {
			super(configuration);
			this.key = key;
			this.token = token;
			this.lease = lease;
		}

		@Override
		protected void doUnlock() {
			Duration rest = Duration.between(ClockProvider.now(), this.lockConfiguration.getLockAtLeastUntil());
			if (rest.isNegative() || rest.isZero()) {
				release();
				return;
			}
			long last = move(this.lockConfiguration.getLockAtLeastUntil());
			if (last != 0) {
				CompletableFuture.delayedExecutor(rest.toMillis(), TimeUnit.MILLISECONDS)
					.execute(() -> revokeLater(last));
			}
		}

		/**
		 * Deletes the key, which may have another lease if the result of an extension was
		 * unknown.
		 */
		private void release() {
			write(TxnRequest.newBuilder()
				.addCompare(QueueKeys.createdAt(this.key, this.token))
				.addSuccess(QueueKeys.delete(this.key))
				.build());
			revokeLater(this.lease);
		}

		@Override
		protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
			if (this.lockConfiguration.getLockAtMostUntil().isBefore(ClockProvider.now())) {
				return Optional.empty();
			}
			long next = move(extended.getLockAtMostUntil());
			return (next != 0) ? Optional.of(new Held(extended, this.key, this.token, next)) : Optional.empty();
		}

		/**
		 * Changes the end of the lock. Returns the new lease, or 0 if the lock has ended.
		 * If the result is unknown, the key may have the new lease, which must not be
		 * revoked then, since the lock is still held.
		 */
		private long move(Instant until) {
			long next = grant(until);
			RequestOp put = QueueKeys.put(this.key, end(until), next);
			TxnRequest move = TxnRequest.newBuilder()
				.addCompare(QueueKeys.createdAt(this.key, this.token))
				.addSuccess(put)
				.build();
			if (!write(move).getSucceeded()) {
				revokeLater(next);
				return 0;
			}
			revokeLater(this.lease);
			return next;
		}

	}

}
