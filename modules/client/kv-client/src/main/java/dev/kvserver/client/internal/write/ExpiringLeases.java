package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;

/**
 * The leases of values with a time to live. They are never renewed. Values that expire in
 * the same second share one, so a put rarely needs a second request. A lease has a
 * limited number of keys, since the server deletes them in one step. Thread-safe.
 */
final class ExpiringLeases {

	private static final int MAX_DEADLINES = 4_096;

	/**
	 * Limits the size of a lease's values, since a watcher receives all deletions of an
	 * expired lease at once.
	 */
	private static final long MAX_BYTES = 4 << 20;

	/**
	 * After this many ids for one deadline turn out to be taken, a later deadline is
	 * tried, in growing steps.
	 */
	private static final int GRANTS_PER_DEADLINE = 10;

	private final Function<LeaseGrantRequest, CompletableFuture<LeaseGrantResponse>> grants;

	private final Clock clock;

	/** The lease that takes further keys, for recent deadlines. Guarded by this. */
	private final Map<Instant, Shared> open = new LinkedHashMap<>();

	ExpiringLeases(Function<LeaseGrantRequest, CompletableFuture<LeaseGrantResponse>> grants, Clock clock) {
		this.grants = grants;
		this.clock = clock;
	}

	/**
	 * Reserves room on a lease for each deadline of a write. Does not block.
	 * @param bytes the size of the values, 0 if only the number of keys counts
	 */
	Taken take(List<Instant> deadlines, long bytes) {
		List<Shared> leases = new ArrayList<>(deadlines.size());
		for (Instant deadline : deadlines) {
			leases.add(share(Expiry.roundUp(deadline), bytes));
		}
		return new Taken(deadlines, bytes, leases);
	}

	private synchronized void forget(List<Shared> leases) {
		this.open.values().removeAll(leases);
	}

	private Shared share(Instant deadline, long bytes) {
		Shared lease;
		synchronized (this) {
			lease = this.open.get(deadline);
			if (lease != null && !lease.id.isCompletedExceptionally() && lease.add(bytes)) {
				return lease;
			}
			lease = new Shared(bytes);
			this.open.put(deadline, lease);
			if (this.open.size() > MAX_DEADLINES) {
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
			Futures.onDone(Futures.detached(() -> this.grants.apply(request)), (response, failure) -> {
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
	private static final class Shared {

		private final CompletableFuture<Long> id = new CompletableFuture<>();

		/** Guarded by the enclosing {@code ExpiringLeases}, like {@link #bytes}. */
		private int keys = 1;

		private long bytes;

		private Shared(long bytes) {
			this.bytes = bytes;
		}

		private boolean add(long more) {
			this.bytes += more;
			return ++this.keys <= Expiry.MAX_KEYS_PER_LEASE && this.bytes <= MAX_BYTES;
		}

	}

	/** The leases of one write, of which there may be none. */
	final class Taken {

		private final List<Instant> deadlines;

		private final long bytes;

		private final List<Shared> leases;

		private Taken(List<Instant> deadlines, long bytes, List<Shared> leases) {
			this.deadlines = deadlines;
			this.bytes = bytes;
			this.leases = leases;
		}

		/** Cancelling the result does not cancel the grants, which other writes share. */
		CompletableFuture<?> granted() {
			return CompletableFuture
				.allOf(this.leases.stream().map((lease) -> lease.id).toArray(CompletableFuture<?>[]::new));
		}

		/**
		 * Sends the write with the ids of the leases. If somebody has revoked one of
		 * them, the server rejects the whole write, and it is sent again with new leases.
		 */
		<R> CompletableFuture<R> use(Function<List<Long>, CompletableFuture<R>> send) {
			if (this.leases.isEmpty()) {
				return send.apply(List.of());
			}
			return Futures.recover(ids().thenCompose(send), EtcdError.LEASE_NOT_FOUND, () -> {
				forget(this.leases);
				return take(this.deadlines, this.bytes).ids().thenCompose(send);
			});
		}

		private CompletableFuture<List<Long>> ids() {
			return granted().thenApply((all) -> this.leases.stream().map((lease) -> lease.id.join()).toList());
		}

	}

}
