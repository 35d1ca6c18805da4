package dev.kvserver.spring.boot.lock;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.lease.QueueRole;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.runtime.ProcessIdentity;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * ShedLock's provider of locks. The starter defines it as a bean, unless the application
 * has its own provider. The bean is still defined if the application's provider wraps it
 * by taking it as a parameter. Closing the client also closes the provider. Thread-safe.
 */
public class KvLockProvider implements ExtensibleLockProvider, AutoCloseable {

	// A lock expires at a fixed time, so its lease is not renewed. To extend a lock, or
	// to keep it for its minimum time, the key is attached to another lease. Leases last
	// for whole seconds, so this instance, if it is still running, revokes the lease for
	// the minimum time exactly when that time is up. The expiry time is also stored in
	// the key's value, before the holder, since lease timers restart when the cluster's
	// leader changes.
	//
	// A lock that is not unlocked can remain for hours. So no method reacts to
	// interrupts, a failed release is retried in the background, and close() waits for
	// jobs that are about to end.

	private static final Log logger = LogFactory.getLog(KvLockProvider.class);

	/** How long a job can take to end after the shutdown has interrupted it. */
	private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(5);

	/** The tolerated clock skew between instances. */
	private static final Duration CLOCK_DIFFERENCE = Duration.ofSeconds(10);

	private static final int MAX_ATTEMPTS = 10;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final Leases leases;

	private final ClientScheduler scheduler;

	private final ClientTracing tracing;

	private final FeatureRegistry features;

	private final String prefix;

	private final String identity;

	/** The locks that have not been unlocked, by their keys. */
	private final Map<ByteString, AcquiredLock> locks = new ConcurrentHashMap<>();

	private final Set<Supplier<CompletableFuture<?>>> closeActions;

	private final Supplier<CompletableFuture<?>> closeAction;

	private volatile boolean closed;

	/**
	 * Creates a provider with the prefix {@code locks/}.
	 * @param client the client
	 */
	public KvLockProvider(KvClient client) {
		this(client, "locks/");
	}

	/**
	 * Creates a provider whose keys contain the host name and the id of this process.
	 * @param client the client
	 * @param prefix the prefix of the keys of all locks
	 */
	public KvLockProvider(KvClient client, String prefix) {
		this(client, prefix, ProcessIdentity.NAME);
	}

	/**
	 * Creates a provider without sending a request.
	 * @param client the client
	 * @param prefix the prefix of the keys of all locks
	 * @param identity the name of this instance, which others see as the holder; need not
	 * be unique
	 */
	public KvLockProvider(KvClient client, String prefix, String identity) {
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader().background();
		this.writer = parts.writer().background();
		this.leases = parts.leases().background();
		this.scheduler = parts.scheduler();
		this.tracing = parts.tracing().background();
		this.features = parts.features();
		this.prefix = prefix;
		this.identity = identity;
		this.closeAction = () -> {
			awaitJobs();
			return CompletableFuture.completedFuture(null);
		};
		this.closeActions = parts.lifecycle().closeActions();
		this.closeActions.add(this.closeAction);
	}

	@Override
	public Optional<SimpleLock> lock(LockConfiguration configuration) {
		KvTracer tracer = this.tracing.tracer();
		if (tracer == null) {
			return acquire(configuration);
		}
		return Optional.ofNullable(tracer.lock(configuration.getName(), false)
			.<@Nullable SimpleLock>runAndEnd(() -> acquire(configuration).orElse(null)));
	}

	/** Does not write anything if the lock is taken. */
	private Optional<SimpleLock> acquire(LockConfiguration configuration) {
		this.features.use("ShedLock");
		ByteString name = Keys.of(this.prefix + KeyNames.escape(configuration.getName()));
		ByteString queue = LockKeys.prefix(name);
		RangeResponse seen = read(queue);
		if (isTaken(queue, seen)) {
			return Optional.empty();
		}
		long lease = await(grant(configuration.getLockAtMostUntil()), "No lease was granted");
		ByteString key = LockKeys.key(queue, lease);
		RequestOp put = Requests.putOp(key, value(configuration.getLockAtMostUntil()), lease);
		Optional<SimpleLock> taken = Optional.empty();
		try {
			TxnResponse response = write(Requests.txnIf(noneSince(queue, seen), put));
			for (int attempt = 1; !response.getSucceeded() && attempt < MAX_ATTEMPTS; attempt++) {
				// The new key may belong to a lock with a longer name.
				seen = read(queue);
				if (isTaken(queue, seen)) {
					break;
				}
				response = write(Requests.txnIf(noneSince(queue, seen), put));
			}
			if (response.getSucceeded()) {
				taken = Optional.of(keep(new AcquiredLock(configuration, key, response.getHeader().getRevision(), lease,
						new CompletableFuture<>())));
			}
			return taken;
		}
		finally {
			if (taken.isEmpty()) {
				// Revoke the lease, since the key may exist if the response was lost.
				repeatAfterFailure(revoke(lease), () -> revoke(lease), configuration.getLockAtMostUntil(),
						this.scheduler.newBackoff());
			}
		}
	}

	/** Tracks a lock, and drops locks that have expired without being unlocked. */
	private AcquiredLock keep(AcquiredLock lock) {
		this.locks.values().removeIf(AcquiredLock::isOver);
		this.locks.put(lock.key, lock);
		return lock;
	}

	private RangeResponse read(ByteString queue) {
		return await(limited(this.reader.rangeAsync(LockKeys.oldest(queue).toBuilder().clearLimit().build())),
				"The lock cannot be read");
	}

	/** Deletes the keys of holders whose time has ended. */
	private boolean isTaken(ByteString queue, RangeResponse seen) {
		return seen.getKvsList()
			.stream()
			.anyMatch((key) -> QueueRole.of(queue, key) != QueueRole.NONE && !(hasEnded(key) && delete(key)));
	}

	private static Compare noneSince(ByteString queue, RangeResponse seen) {
		return LockKeys.none(queue)
			.toBuilder()
			.setResult(Compare.CompareResult.LESS)
			.setCreateRevision(seen.getHeader().getRevision() + 1)
			.build();
	}

	private ByteString value(Instant until) {
		return ByteString.copyFromUtf8(until + " holder=" + this.identity);
	}

	/**
	 * Whether the expiry time in the value has passed. Locks that ShedLock did not create
	 * store no expiry time.
	 */
	static boolean hasEnded(KeyValue key) {
		try {
			String end = key.getValue().toStringUtf8().split(" ", 2)[0];
			return Instant.parse(end).isBefore(ClockProvider.now().minus(CLOCK_DIFFERENCE));
		}
		catch (DateTimeParseException ex) {
			return false;
		}
	}

	/** Deletes a key unless the lock has been extended since the key was read. */
	private boolean delete(KeyValue key) {
		return write(Requests.txnIf(Requests.modifiedAt(key.getKey(), key.getModRevision()),
				Requests.deleteOp(key.getKey())))
			.getSucceeded();
	}

	private <T> CompletableFuture<T> limited(CompletableFuture<T> response) {
		return response.copy()
			.orTimeout(TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout()), TimeUnit.NANOSECONDS);
	}

	/** Ignores interrupts, and keeps the interrupt flag. */
	private static <T> T await(CompletableFuture<T> response, String problem) {
		try {
			return response.join();
		}
		catch (CompletionException | CancellationException ex) {
			throw new LockException(problem, Futures.cause(ex));
		}
	}

	private CompletableFuture<Long> grant(Instant until) {
		Duration timeToLive = Duration.between(ClockProvider.now(), until);
		return limited(this.leases.grantForLock((timeToLive.toSeconds() < 1) ? Duration.ofSeconds(1) : timeToLive));
	}

	private TxnResponse write(TxnRequest request) {
		return await(send(request), "The lock cannot be written");
	}

	/**
	 * Sends a write at most once. Only a lock's holder sets its key, so the key's current
	 * state shows whether the write was applied.
	 */
	private CompletableFuture<TxnResponse> send(TxnRequest request) {
		return limited(this.writer.submit(Write.of(request).atMostOnce(WriteEvidence.PRESENT).usingReserve()));
	}

	/** If this fails, the lease expires. */
	@SuppressWarnings("FutureReturnValueIgnored")
	private void revokeLater(long lease) {
		revoke(lease);
	}

	private CompletableFuture<?> revoke(long lease) {
		return limited(this.leases.revoke(lease));
	}

	/** Retries a release until it succeeds or the lock expires. */
	private void repeatAfterFailure(CompletableFuture<?> attempt, Supplier<CompletableFuture<?>> next, Instant until,
			Backoff backoff) {
		Futures.onDone(attempt, (response, failure) -> {
			if (failure != null && !Futures.failedWith(failure, EtcdError.LEASE_NOT_FOUND)) {
				this.scheduler.timer().schedule(() -> {
					if (!this.closed && ClockProvider.now().isBefore(until)) {
						repeatAfterFailure(next.get(), next, until, backoff);
					}
				}, backoff.next());
			}
		});
	}

	/**
	 * Waits a few seconds for running jobs to release their locks. The locks that remain
	 * are not released, since their jobs may continue.
	 */
	@Override
	public void close() {
		if (this.closeActions.remove(this.closeAction)) {
			awaitJobs();
		}
	}

	private void awaitJobs() {
		this.locks.values().removeIf(AcquiredLock::isOver);
		CompletableFuture
			.allOf(this.locks.values().stream().map((lock) -> lock.unlocked).toArray(CompletableFuture<?>[]::new))
			.completeOnTimeout(null, INTERRUPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
			.join();
		this.closed = true;
		this.locks.values().forEach(AcquiredLock::warnOfRemaining);
	}

	private final class AcquiredLock extends AbstractSimpleLock {

		private final ByteString key;

		private final long token;

		private final long lease;

		/** Done after the first attempt to release this lock, or an extension of it. */
		private final CompletableFuture<Void> unlocked;

		AcquiredLock(LockConfiguration configuration, ByteString key, long token, long lease,
				CompletableFuture<Void> unlocked) {
			super(configuration);
			this.key = key;
			this.token = token;
			this.lease = lease;
			this.unlocked = unlocked;
		}

		private boolean isOver() {
			return !ClockProvider.now().isBefore(this.lockConfiguration.getLockAtMostUntil());
		}

		private void warnOfRemaining() {
			logger.warn("The lock " + Text.quote(this.lockConfiguration.getName()) + " remains until "
					+ this.lockConfiguration.getLockAtMostUntil() + ", since its job has not ended");
		}

		/** By ShedLock's contract, unlocking an expired lock is not an error. */
		@Override
		protected void doUnlock() {
			try {
				CompletableFuture<Boolean> released = release();
				repeatAfterFailure(released, this::release, this.lockConfiguration.getLockAtMostUntil(),
						KvLockProvider.this.scheduler.newBackoff());
				if (!await(released, "The lock cannot be released now. This is retried") && !isOver()) {
					throw new LockException("The lock " + Text.quote(this.lockConfiguration.getName())
							+ " was lost before it was released: its key was deleted");
				}
			}
			finally {
				KvLockProvider.this.locks.remove(this.key);
				this.unlocked.complete(null);
			}
		}

		/**
		 * Releases the lock now or after its minimum time. Returns whether it existed.
		 */
		private CompletableFuture<Boolean> release() {
			Instant until = this.lockConfiguration.getLockAtLeastUntil();
			if (!ClockProvider.now().isBefore(until)) {
				// The key may have another lease if the result of an extension was
				// unknown.
				return writeIfHeld(Requests.deleteOp(this.key)).thenApply((held) -> {
					revokeLater(this.lease);
					return held;
				});
			}
			return move(until).thenApply((last) -> {
				if (last != 0) {
					KvLockProvider.this.scheduler.timer()
						.schedule(() -> revokeLater(last), Duration.between(ClockProvider.now(), until));
				}
				return last != 0;
			});
		}

		@Override
		protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
			long next = isOver() ? 0 : await(move(extended.getLockAtMostUntil()), "The lock cannot be extended");
			if (next == 0) {
				KvLockProvider.this.locks.remove(this.key);
				this.unlocked.complete(null);
				return Optional.empty();
			}
			return Optional.of(keep(new AcquiredLock(extended, this.key, this.token, next, this.unlocked)));
		}

		/**
		 * Changes the lock's expiry time. Returns the new lease, or 0 if the lock is no
		 * longer held. If the outcome is unknown, the new lease must not be revoked,
		 * since the key of the held lock may already be attached to it.
		 */
		private CompletableFuture<Long> move(Instant until) {
			return grant(until)
				.thenCompose((next) -> writeIfHeld(Requests.putOp(this.key, value(until), next)).thenApply((held) -> {
					revokeLater(held ? this.lease : next);
					return held ? next : 0L;
				}));
		}

		private CompletableFuture<Boolean> writeIfHeld(RequestOp write) {
			TxnRequest request = Requests.txnIf(Requests.createdAt(this.key, this.token), write);
			return send(request).thenApply(TxnResponse::getSucceeded);
		}

	}

}
