package dev.kvserver.client.internal.update;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.internal.call.CallFailures;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Gives the {@link KeyWriter} of a key to one thread after the other, in the order of
 * their arrival. Thread-safe.
 * <p>
 * A limit on the whole wait would let a long queue break up, and all its updates would
 * then conflict with each other. So a thread waits for as long as the queue moves. The
 * requests of a holder have timeouts, which leaves two ways in which it can stand still:
 * <ul>
 * <li>The function of the holder does not return, perhaps because it waits for a thread
 * in the queue. The first in the queue then takes over with a new writer, and the others
 * stay behind it.
 * <li>The store is unavailable. The queue then fails as a whole, since each of its
 * updates would add a timeout to the wait of all the others.
 * </ul>
 */
final class Turns {

	/** A single failure may only be a change of the leader. */
	private static final int FAILURES_MAX = 2;

	/** Not a monitor, which would pin the carriers of virtual threads. */
	private final ReentrantLock lock = new ReentrantLock();

	private final Queue<Turn> waiting = new ArrayDeque<>(0);

	private final Supplier<KeyWriter> writers;

	private volatile KeyWriter writer;

	private @Nullable Turn holder;

	/** How many holders in a row have found the store unavailable. */
	private int failures;

	Turns(Supplier<KeyWriter> writers) {
		this.writers = writers;
		this.writer = writers.get();
	}

	/** The writer that the next holder gets. */
	KeyWriter writer() {
		return this.writer;
	}

	/**
	 * Waits for a turn.
	 * @param patienceNanos how long one call of the holder's function may take, above 0
	 * @return the turn, which must be ended
	 * @throws KvUnavailableException if those before it have found the store unavailable
	 */
	Turn take(long patienceNanos) throws InterruptedException {
		this.lock.lockInterruptibly();
		Turn turn = new Turn();
		try {
			this.waiting.add(turn);
			if (this.holder == null) {
				next();
			}
			while (turn.writer == null) {
				long waitNanos = passOrWait(turn, patienceNanos);
				if (waitNanos > 0) {
					long unused = turn.changed.awaitNanos(waitNanos);
				}
			}
			return turn;
		}
		catch (InterruptedException ex) {
			if (!this.waiting.remove(turn) && turn.isHolder()) {
				next();
			}
			throw ex;
		}
		finally {
			this.lock.unlock();
		}
	}

	/** Takes the turn if it is free, and otherwise one beside the queue. Never waits. */
	Turn takeAtOnce() {
		this.lock.lock();
		try {
			Turn turn = new Turn();
			if (this.holder == null) {
				this.waiting.add(turn);
				next();
			}
			else {
				turn.writer = this.writers.get();
				turn.outside = true;
			}
			return turn;
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Returns how long to wait before the next look, or 0 if it has passed the holder.
	 */
	private long passOrWait(Turn turn, long patienceNanos) {
		if (turn.outage != null) {
			throw new KvUnavailableException("Nothing was written, since the store was unavailable for the updates "
					+ "before this one: " + turn.outage.getMessage(), turn.outage);
		}
		Turn current = requireNonNull(this.holder);
		long leftNanos = patienceNanos - (current.calling ? System.nanoTime() - current.calledNanos : 0);
		if (leftNanos <= 0 && turn.equals(this.waiting.peek())) {
			current.outside = true;
			this.writer = this.writers.get();
			next();
			return 0;
		}
		return (leftNanos > 0) ? leftNanos : Math.max(1, patienceNanos);
	}

	private void next() {
		Turn first = this.waiting.poll();
		this.holder = first;
		if (first != null) {
			first.writer = this.writer;
			first.changed.signal();
		}
	}

	private void failWaiting(KvException outage) {
		for (Turn turn : this.waiting) {
			turn.outage = outage;
			turn.changed.signal();
		}
		this.waiting.clear();
	}

	/** The right of one thread to use a writer. Its fields are guarded by the lock. */
	final class Turn {

		private final Condition changed = Turns.this.lock.newCondition();

		private @Nullable KeyWriter writer;

		private @Nullable KvException outage;

		/** Whether it has passed the queue or was passed, so the writer is its own. */
		private boolean outside;

		private boolean calling;

		private long calledNanos;

		KeyWriter writer() {
			return requireNonNull(this.writer);
		}

		private boolean isHolder() {
			return equals(Turns.this.holder);
		}

		/** Calls the function of the update. Only then can the holder be passed. */
		<T> T call(Supplier<T> function) {
			setCalling(true);
			try {
				return function.get();
			}
			finally {
				setCalling(false);
			}
		}

		private void setCalling(boolean calling) {
			Turns.this.lock.lock();
			try {
				this.calling = calling;
				this.calledNanos = System.nanoTime();
			}
			finally {
				Turns.this.lock.unlock();
			}
		}

		/** Whether another thread waits for this writer. */
		boolean isAwaited() {
			Turns.this.lock.lock();
			try {
				return isHolder() && !Turns.this.waiting.isEmpty();
			}
			finally {
				Turns.this.lock.unlock();
			}
		}

		/**
		 * Gives up the writer. After a hand-over, a further call has no effect.
		 * @param failure that of a request, {@code null} for none
		 */
		void end(@Nullable KvException failure) {
			Turns.this.lock.lock();
			try {
				if (isHolder()) {
					boolean unavailable = failure != null && CallFailures.isUnavailable(failure);
					Turns.this.failures = unavailable ? Turns.this.failures + 1 : 0;
					if (Turns.this.failures >= FAILURES_MAX) {
						failWaiting(requireNonNull(failure));
					}
					next();
				}
			}
			finally {
				Turns.this.lock.unlock();
			}
			if (this.outside) {
				writer().suspend().run();
			}
		}

	}

}
