package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.write.Leases;

/**
 * Lets instances take turns at a contended key. An instance that writes continuously
 * always knows the current value, so a slower instance would otherwise never win a
 * comparison.
 * <p>
 * An instance that keeps losing reserves a turn of several writes. It grants a lease
 * whose id is a hash of the key, which only one instance can do at a time. Each writer
 * looks for that lease every few writes, and waits while it exists. A writer that has
 * waited for a long time reserves the next turn with a second lease. Unlike keys, leases
 * need no permission and appear in no range or watch, but they have to be polled.
 * <p>
 * Reservations only provide fairness, so each wait is limited, and a failed request ends
 * the wait. Not thread-safe.
 */
final class Reservation {

	/** A key counts as contended for this many writes after a conflict or a wait. */
	private static final int CONTENDED_WRITES = 64;

	private static final int WRITES_BETWEEN_CHECKS = 16;

	private static final int CONTENDED_WRITES_BETWEEN_CHECKS = 4;

	private static final int WRITES_PER_TURN = 16;

	private static final int POLLS_BEFORE_RESERVING_NEXT = 6;

	/**
	 * The number of consecutive conflicts before a turn is reserved. A turn costs several
	 * requests, so it is the last resort.
	 */
	private static final int CONFLICTS_BEFORE_RESERVING = 4;

	/** The minimum time to live of the leases, which are never renewed. */
	private static final long MIN_LEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long MAX_LEASE_NANOS = TimeUnit.SECONDS.toNanos(15);

	/**
	 * How long a lease can outlive its time to live, since a new leader restarts its
	 * timer.
	 */
	private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(5);

	/**
	 * A lease must last for several attempts, since the first attempt of a turn loses to
	 * writers that have not seen the lease yet.
	 */
	private static final int ATTEMPTS_PER_LEASE = 3;

	/**
	 * A function that takes this long can only be retried a few times before its timeout.
	 */
	private static final long SLOW_FUNCTION_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	/** A slow instance ends its turn with the first write after this time. */
	private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	private final Leases leases;

	private final Clock clock;

	/** The key, including the namespace. */
	private final ByteString key;

	private final Marker turn = new Marker(0);

	private final Marker nextTurn = new Marker(1);

	/** External servers may reorder concurrent requests, which defeats a pipeline. */
	private final boolean external;

	/** The number of consecutive conflicts. */
	private int conflicts;

	/** The number of polls since the last turn. */
	private int polls;

	/** The writes left until the turn ends or, without a turn, until the next check. */
	private int writesLeft = WRITES_BETWEEN_CHECKS;

	private int contendedWritesLeft;

	/** How long the request of the last attempt took. */
	private long roundTripNanos;

	/** How long the functions of the last attempt took. */
	private long functionNanos;

	Reservation(Leases leases, Clock clock, ByteString key, boolean external) {
		this.external = external;
		this.leases = leases.background();
		this.clock = clock;
		this.key = key;
	}

	/**
	 * Waits for a turn, if one is needed.
	 * @param waitNanos limits the wait
	 * @param attempt the next step, which is told whether there was a wait
	 * @return the first step
	 */
	Step beforeAttempt(long waitNanos, Function<Boolean, Step> attempt) {
		if (this.turn.isOlderThan((this.conflicts > 0) ? this.turn.leaseNanos : TURN_NANOS)
				|| (this.turn.held && this.writesLeft <= 0)) {
			end().run();
		}
		boolean losing = keepsConflicting();
		if (this.turn.held || (!losing && this.writesLeft > 0)) {
			return attempt.apply(false);
		}
		this.writesLeft = isContended() ? CONTENDED_WRITES_BETWEEN_CHECKS : WRITES_BETWEEN_CHECKS;
		Wait wait = new Wait(waitNanos, () -> attempt.apply(true));
		return losing ? wait.poll() : wait.unlessTaken(this.turn, () -> attempt.apply(false));
	}

	/**
	 * Whether an update may let the next update start before its own response arrives. An
	 * update that is slow or has had many conflicts must not, since it may need to
	 * reserve a turn.
	 */
	boolean allowsPipelining(int ownConflicts, long ownFunctionNanos) {
		return !this.external && isContended() && ownConflicts < 3 * CONFLICTS_BEFORE_RESERVING
				&& ownFunctionNanos < SLOW_FUNCTION_NANOS;
	}

	/** Whether one of the last writes had a conflict, or has waited for a turn. */
	boolean isContended() {
		return this.contendedWritesLeft > 0;
	}

	private boolean keepsConflicting() {
		return this.conflicts >= ((this.functionNanos < SLOW_FUNCTION_NANOS) ? CONFLICTS_BEFORE_RESERVING : 2);
	}

	private long pollNanos() {
		return Math.max(MIN_POLL_NANOS, Math.min(this.roundTripNanos, MAX_POLL_NANOS));
	}

	void afterAttempt(boolean succeeded, long functionNanos, long roundTripNanos) {
		this.conflicts = succeeded ? 0 : this.conflicts + 1;
		this.roundTripNanos = roundTripNanos;
		this.functionNanos = functionNanos;
		this.contendedWritesLeft = succeeded ? Math.max(0, this.contendedWritesLeft - 1) : CONTENDED_WRITES;
		if (succeeded) {
			this.writesLeft--;
		}
	}

	/**
	 * Resets the conflict count, so that earlier conflicts do not make the next attempt
	 * reserve a turn.
	 */
	void forgetConflicts() {
		this.conflicts = 0;
	}

	/** Releases the reserved turns. The returned action sends the requests. */
	Runnable end() {
		if (this.turn.held) {
			// Another instance is likely to take the next turn.
			this.writesLeft = 0;
		}
		Runnable revokeTurn = this.turn.release();
		Runnable revokeNext = this.nextTurn.release();
		return () -> {
			revokeTurn.run();
			revokeNext.run();
		};
	}

	private <T> CompletableFuture<T> send(Function<Leases, CompletableFuture<T>> request) {
		return Futures.detached(() -> CompletableFuture.completedFuture(this.leases).thenCompose(request));
	}

	/** One wait for a turn. */
	private final class Wait {

		private final Marker turn = Reservation.this.turn;

		private final Marker nextTurn = Reservation.this.nextTurn;

		private final long beginNanos = System.nanoTime();

		private final long limitNanos;

		private final Supplier<Step> attempt;

		Wait(long limitNanos, Supplier<Step> attempt) {
			this.limitNanos = limitNanos;
			this.attempt = attempt;
		}

		Step poll() {
			if (this.nextTurn.isOlderThan(this.nextTurn.leaseNanos)) {
				this.nextTurn.release().run();
			}
			if (!keepsConflicting() && !this.nextTurn.held) {
				return unlessTaken(this.turn, this.attempt);
			}
			return unlessTaken(this.turn, () -> unlessTaken(this.nextTurn, this::reserve));
		}

		Step unlessTaken(Marker marker, Supplier<Step> next) {
			return marker.held ? next.get() : Step.after(marker.lookUp(), (state) -> switch (state) {
				case FREE -> next.get();
				case TAKEN -> pollLater();
				case UNKNOWN -> giveUp();
			});
		}

		/**
		 * Stops waiting after a failed request. In an outage, each further lease request
		 * would add another timeout.
		 */
		private Step giveUp() {
			forgetConflicts();
			return this.attempt.get();
		}

		private Step reserve() {
			return this.turn.grant((state) -> {
				if (state == State.TAKEN) {
					return pollLater();
				}
				this.nextTurn.release().run();
				Reservation.this.polls = 0;
				Reservation.this.writesLeft = WRITES_PER_TURN;
				return (state == State.UNKNOWN) ? giveUp() : this.attempt.get();
			});
		}

		private Step pollLater() {
			Reservation.this.contendedWritesLeft = CONTENDED_WRITES;
			if (!this.nextTurn.held && ++Reservation.this.polls % POLLS_BEFORE_RESERVING_NEXT == 0) {
				return this.nextTurn.grant((state) -> (state == State.UNKNOWN) ? giveUp() : poll());
			}
			long limit = Math.min(this.limitNanos, this.turn.leaseNanos);
			return (System.nanoTime() - this.beginNanos >= limit) ? this.attempt.get()
					: Step.afterDelay(pollNanos(), this::poll);
		}

	}

	/** The state in which a request found a lease. */
	private enum State {

		FREE, TAKEN, UNKNOWN

	}

	/** A lease without keys, whose id all instances know. */
	private final class Marker {

		private final int number;

		private long id;

		private boolean held;

		private long grantedNanos;

		/**
		 * Measured with the client's timer, since leases follow the test's clock in a
		 * test.
		 */
		private long expiryNanos;

		/**
		 * The most recently seen granted time to live, regardless of who holds the lease.
		 */
		private volatile long leaseNanos = MIN_LEASE_NANOS;

		Marker(int number) {
			this.number = number;
		}

		private long id() {
			if (this.id == 0) {
				// The two highest bits of this half are always 10.
				long hash = UUID.nameUUIDFromBytes(Reservation.this.key.toByteArray()).getLeastSignificantBits();
				this.id = (hash >>> 1) ^ this.number;
			}
			return this.id;
		}

		boolean isOlderThan(long nanos) {
			return this.held && System.nanoTime() - this.grantedNanos > nanos;
		}

		private boolean isExpired() {
			return Reservation.this.clock.nanoTime() - this.expiryNanos > 0;
		}

		private State onLease(long seconds, State state) {
			this.leaseNanos = TimeUnit.SECONDS.toNanos(seconds);
			return state;
		}

		CompletableFuture<State> lookUp() {
			return send((leases) -> leases.timeToLive(id())).thenApply(
					(lease) -> (lease.getGrantedTTL() > 0) ? onLease(lease.getGrantedTTL(), State.TAKEN) : State.FREE)
				.exceptionally((failure) -> State.UNKNOWN);
		}

		Step grant(Function<State, Step> next) {
			long needed = Math.min(ATTEMPTS_PER_LEASE * Reservation.this.functionNanos, MAX_LEASE_NANOS);
			Duration timeToLive = Duration.ofNanos(Math.max(MIN_LEASE_NANOS, needed));
			CompletableFuture<State> found = send((leases) -> leases.claim(id(), timeToLive))
				.thenApply((lease) -> onLease(lease.getTTL(), State.FREE))
				.exceptionally(
						(failure) -> Futures.failedWith(failure, EtcdError.LEASE_EXISTS) ? State.TAKEN : State.UNKNOWN);
			return Step.after(found, (state) -> {
				this.held = state == State.FREE;
				this.grantedNanos = System.nanoTime();
				this.expiryNanos = Reservation.this.clock.nanoTime() + this.leaseNanos + FAILOVER_NANOS;
				return next.apply(state);
			});
		}

		/**
		 * Revokes the lease, and retries after a failover, since a leftover lease would
		 * delay all writers until it expires. If a retry revokes another instance's lease
		 * instead, only fairness suffers.
		 */
		@SuppressWarnings("FutureReturnValueIgnored") // the lease also expires by itself
		private void revoke(long lease) {
			Futures.detached(() -> Reservation.this.leases.revoke(lease));
		}

		Runnable release() {
			// After the expiry, the id may belong to another instance.
			long granted = (this.held && !isExpired()) ? id() : 0;
			this.held = false;
			return () -> {
				if (granted != 0) {
					revoke(granted);
				}
			};
		}

	}

}
