package dev.kvserver.client.internal.context;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.ToLongFunction;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.Failovers;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;

/**
 * The leases of values with a time to live. They are never renewed. Values that expire in
 * the same second share one, so a put rarely needs a second request. A lease has a
 * limited number of keys, since the server deletes them in one step. Thread-safe.
 */
public final class ExpiringLeases {

	public static final int KEYS_MAX = 1_000;

	private static final int DEADLINES_MAX = 4_096;

	/** Each watcher of the keys gets the events of a lease at once. */
	private static final long BYTES_MAX = 4 << 20;

	/**
	 * If so many ids of a deadline were taken, a later one is tried, in growing steps.
	 */
	private static final int GRANTS_PER_DEADLINE = 10;

	private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(100 * 365);

	private final KvStore store;

	private final RequestTimeout timeouts;

	private final Failovers failovers;

	private final Clock clock;

	/** The lease that takes further keys, for recent deadlines. Guarded by this. */
	private final Map<Instant, Shared> open = new LinkedHashMap<>();

	ExpiringLeases(KvStore store, RequestTimeout timeouts, Failovers failovers, Clock clock) {
		this.failovers = failovers;
		this.store = store;
		this.timeouts = timeouts;
		this.clock = clock;
	}

	/** Returns a time to live, unless it is out of range. */
	public static Duration check(Duration timeToLive) {
		Checks.require(timeToLive.compareTo(Duration.ZERO) > 0 && timeToLive.compareTo(TIME_TO_LIVE_MAX) <= 0,
				"timeToLive", timeToLive, "above 0, up to 100 years");
		return timeToLive;
	}

	/** Whether the deadline of a key has passed. The server may still have it. */
	public boolean isExpired(KvEntry entry) {
		Instant deadline = DeadlineLeases.deadline(entry.lease());
		return deadline != null && !this.clock.now().isBefore(deadline);
	}

	/**
	 * Runs a write, which gets a lease for each of its keys with a time to live. If
	 * somebody has revoked one of them, the server refuses the whole write, and it is
	 * repeated with new leases. Blocks.
	 */
	public <R> R write(Function<ToLongFunction<Duration>, R> write) {
		Map<Instant, Shared> used = new HashMap<>();
		ToLongFunction<Duration> leases = (timeToLive) -> {
			Instant deadline = roundUp(this.clock.now().plus(timeToLive));
			Shared lease = take(deadline, 0);
			used.put(deadline, lease);
			// An interrupt must not cancel the grant for other threads.
			return Futures.await(lease.id.copy());
		};
		try {
			return write.apply(leases);
		}
		catch (EtcdException ex) {
			if (ex.error() != EtcdError.LEASE_NOT_FOUND || used.isEmpty()) {
				throw ex;
			}
			forget(used);
			return write.apply(leases);
		}
	}

	/**
	 * Like {@link #write}, for one key and without blocking.
	 * @param bytes the size of the value, 0 if only the number of keys counts
	 */
	public <R> CompletableFuture<R> writeAsync(Instant end, long bytes, Function<Shared, CompletableFuture<R>> write) {
		Instant deadline = roundUp(end);
		Shared lease = take(deadline, bytes);
		return Futures.recover(lease.whenGranted(write), EtcdError.LEASE_NOT_FOUND, () -> {
			forget(Map.of(deadline, lease));
			return take(deadline, bytes).whenGranted(write);
		});
	}

	private static Instant roundUp(Instant end) {
		return end.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
	}

	private synchronized void forget(Map<Instant, Shared> leases) {
		leases.forEach(this.open::remove);
	}

	private Shared take(Instant deadline, long bytes) {
		Shared lease;
		synchronized (this) {
			lease = this.open.get(deadline);
			if (lease != null && !lease.id.isCompletedExceptionally() && lease.add(bytes)) {
				return lease;
			}
			lease = new Shared(bytes);
			this.open.put(deadline, lease);
			if (this.open.size() > DEADLINES_MAX) {
				this.open.remove(this.open.keySet().iterator().next());
			}
		}
		grant(deadline, lease.id, 1);
		return lease;
	}

	private void grant(Instant deadline, CompletableFuture<Long> result, int attempt) {
		try {
			Duration left = Duration.between(this.clock.now(), deadline);
			LeaseGrantRequest request = Requests.leaseGrant((left.toSeconds() < 1) ? Duration.ofSeconds(1) : left)
				.toBuilder()
				.setID(DeadlineLeases.id(deadline, ThreadLocalRandom.current().nextInt(DeadlineLeases.NUMBERS)))
				.build();
			Futures.onDone(
					Futures.detached(() -> this.failovers.begin()
						.repeat(() -> this.timeouts.withTimeout(this.store.leaseGrant(request)))),
					(response, failure) -> {
						if (failure == null) {
							result.complete(request.getID());
						}
						else if (Futures.failedWith(failure, EtcdError.LEASE_EXISTS)) {
							// Use another ID: that lease may be full or another user's.
							int later = (attempt % GRANTS_PER_DEADLINE == 0) ? attempt / GRANTS_PER_DEADLINE : 0;
							grant(deadline.plusSeconds(later), result, attempt + 1);
						}
						else {
							result.completeExceptionally(failure);
						}
					});
		}
		catch (RuntimeException ex) {
			result.completeExceptionally(ex);
		}
	}

	/** A shared lease, whose grant may still be in flight. */
	public static final class Shared {

		private final CompletableFuture<Long> id = new CompletableFuture<>();

		/** Guarded by the owner, like the bytes. */
		private int keys = 1;

		private long bytes;

		private Shared(long bytes) {
			this.bytes = bytes;
		}

		private boolean add(long more) {
			this.bytes += more;
			return ++this.keys <= KEYS_MAX && this.bytes <= BYTES_MAX;
		}

		private <R> CompletableFuture<R> whenGranted(Function<Shared, CompletableFuture<R>> write) {
			return this.id.thenCompose((granted) -> write.apply(this));
		}

		/** Does not block, since a write only gets a lease that was granted. */
		public long id() {
			return this.id.join();
		}

	}

}
