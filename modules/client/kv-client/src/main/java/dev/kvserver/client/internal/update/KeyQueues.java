package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.runtime.ClientTracing;
import org.jspecify.annotations.Nullable;

/**
 * One queue for each key, in which the conditional writes of a client take turns. Without
 * the queue, all but one of the concurrent writes would conflict in each round, and a
 * conflict costs as much as a write. The queue is only an optimization: correctness comes
 * from the comparison in each write. Thread-safe.
 * <p>
 * With a limit on the total wait, the writes in a long queue would leave the queue and
 * conflict with each other. So a write waits for as long as the queue moves. Requests
 * have timeouts, so the queue can only stall in two ways:
 * <ul>
 * <li>A function of the application does not return, perhaps because it waits for a write
 * in the queue. The first waiting write then overtakes the stuck one.
 * <li>The store is unavailable. The queue then fails as a whole, since each of its writes
 * would add a timeout to the wait of all the others.
 * </ul>
 */
public final class KeyQueues {

	/**
	 * The number of consecutive failures that fail a queue. A single failure may just be
	 * a leader change.
	 */
	private static final int MAX_FAILURES = 2;

	private static final int MAX_IDLE = 4_096;

	private static final int MAX_IDLE_KEY_BYTES = 1_024;

	/** Bound while the thread is in {@link #callFunction}. */
	private static final ScopedValue<Boolean> IN_FUNCTION = ScopedValue.newInstance();

	/** Guards both maps, and all queues and turns. No future is completed under it. */
	private final Object lock = new Object();

	private final Map<ByteString, KeyQueue> active = new HashMap<>();

	/** The remembered state of the most recently written keys. */
	private final Map<ByteString, Memory> idle = new LinkedHashMap<>();

	private final long patienceNanos;

	private final ClientTracing tracing;

	/**
	 * Creates the queues of a client.
	 * @param patience how long a function of the application may hold up a queue
	 * @param tracing keeps combined writes in the traces of their callers
	 */
	public KeyQueues(Duration patience, ClientTracing tracing) {
		this.patienceNanos = TimeUnit.NANOSECONDS.convert(patience);
		this.tracing = tracing;
	}

	/**
	 * Starts a write when its turn comes. The turn lasts until the write's future is
	 * done. Neither this method nor the write may block.
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submit(ByteString key,
			Supplier<CompletableFuture<T>> write) {
		Turn turn = join(key, this.patienceNanos, null);
		// The caller gets a copy, whose cancellation cannot skip the end of the turn.
		return turn.start(write).whenComplete((result, failure) -> turn.end(failure)).copy();
	}

	/** Like {@link #submit}, for a write that may share the turn of an earlier write. */
	public <T extends @Nullable Object> CompletableFuture<T> combine(ByteString key, CombinableWrite<T> write) {
		write.joinTrace(this.tracing);
		Turn turn = join(key, this.patienceNanos, write);
		Futures.onDone(turn.start(() -> write.start(turn)), (ended, failure) -> {
			// The next write starts first, since dependent stages may wait for it.
			turn.end(failure);
			CombinableWrite.completeAll(turn.served, failure, this.tracing);
		});
		return write.future();
	}

	/** Waits for a turn, and runs a write on the calling thread. */
	void run(ByteString key, long timeoutNanos, Consumer<Turn> write) {
		// A nested write must not wait, since the turn's holder might be waiting for this
		// thread's outer write.
		Turn turn = IN_FUNCTION.isBound() ? joinOrPass(key)
				: join(key, Math.min(timeoutNanos, this.patienceNanos), null);
		KvException failure = null;
		try {
			turn.await();
			write.accept(turn);
		}
		catch (KvException ex) {
			failure = ex;
			throw ex;
		}
		finally {
			turn.end(failure);
		}
	}

	/**
	 * Calls a function of the application. Blocking writes from within the function do
	 * not wait in any queue.
	 */
	static <T> T callFunction(Supplier<T> function) {
		return ScopedValue.where(IN_FUNCTION, true).call(function::get);
	}

	private Turn join(ByteString key, long patienceNanos, @Nullable CombinableWrite<?> write) {
		synchronized (this.lock) {
			KeyQueue queue = this.active.computeIfAbsent(key, KeyQueue::new);
			Turn turn = new Turn(queue, queue.holder != null, patienceNanos, write);
			if (turn.waits) {
				queue.waiting.add(turn);
				queue.watchHolder();
			}
			else {
				queue.holder = turn;
				turn.memory = this.idle.remove(key);
			}
			return turn;
		}
	}

	private Turn joinOrPass(ByteString key) {
		synchronized (this.lock) {
			KeyQueue busy = this.active.get(key);
			return (busy != null) ? new Turn(busy, false, 0, null) : join(key, 0, null);
		}
	}

	private void retire(ByteString key, @Nullable Memory memory) {
		this.active.remove(key);
		if (memory != null && key.size() <= MAX_IDLE_KEY_BYTES) {
			this.idle.put(key, memory);
		}
		if (this.idle.size() > MAX_IDLE) {
			this.idle.remove(this.idle.keySet().iterator().next());
		}
	}

	/**
	 * The state that a turn passes to the next turn, such as the value that it has
	 * written.
	 */
	public interface Memory {

		/**
		 * Called under a lock when no write is waiting. The returned action runs outside
		 * of the lock.
		 */
		default Runnable suspend() {
			return () -> {
			};
		}

	}

	/** The writes of one key. */
	private final class KeyQueue {

		private final ByteString key;

		private final Queue<Turn> waiting = new ArrayDeque<>(0);

		private @Nullable Turn holder;

		/** How many holders in a row have found the store unavailable. */
		private int failures;

		/** When {@link #passStuckHolder} runs next; {@code null} for never. */
		private @Nullable Long checkNanos;

		KeyQueue(ByteString key) {
			this.key = key;
		}

		/** Fails all waiting turns if the outcome of the holder shows an outage. */
		void countOutcome(@Nullable RuntimeException failure, List<Runnable> afterwards) {
			if (failure == null || !CallFailures.isUnavailable(failure) || failure instanceof OverBudgetException) {
				this.failures = 0;
			}
			else if (++this.failures >= MAX_FAILURES) {
				for (Turn turn : this.waiting) {
					afterwards.add(() -> turn.refuse(failure));
				}
				this.waiting.clear();
			}
		}

		/** Gives the turn and the memory to the next write, if there is one. */
		void handOver(Turn ended, List<Runnable> afterwards) {
			Turn next = this.waiting.poll();
			this.holder = next;
			if (next != null) {
				next.memory = ended.memory;
				afterwards.add(next::begin);
			}
			else {
				ended.suspend(afterwards);
				retire(this.key, ended.memory);
			}
		}

		/**
		 * Returns how much longer the first waiting write waits before it overtakes the
		 * holder, or {@code null} unless a write is waiting for a function of the
		 * application.
		 */
		private @Nullable Long remainingPatienceNanos() {
			Turn first = this.waiting.peek();
			Long calledNanos = (this.holder != null) ? this.holder.calledNanos : null;
			if (first == null || calledNanos == null) {
				return null;
			}
			return first.patienceNanos - (System.nanoTime() - calledNanos);
		}

		/**
		 * Schedules a check for the time at which the holder may be overtaken, unless an
		 * earlier check is already scheduled.
		 */
		void watchHolder() {
			Long leftNanos = remainingPatienceNanos();
			if (leftNanos != null && (this.checkNanos == null || leftNanos < this.checkNanos - System.nanoTime())) {
				this.checkNanos = System.nanoTime() + leftNanos;
				CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS, Step.EXECUTOR)
					.execute(this::passStuckHolder);
			}
		}

		/**
		 * Lets the first waiting write overtake a stuck holder. That holder keeps its
		 * {@link Memory}, and continues outside of the queue.
		 */
		private void passStuckHolder() {
			Turn next;
			synchronized (KeyQueues.this.lock) {
				this.checkNanos = null;
				Long leftNanos = remainingPatienceNanos();
				if (leftNanos == null || leftNanos > 0) {
					watchHolder();
					return;
				}
				next = this.waiting.remove();
				this.holder = next;
			}
			next.begin();
		}

	}

	/** A place in the queue of a key, and then the right to write it. */
	public final class Turn {

		private final KeyQueue queue;

		private final boolean waits;

		private final long patienceNanos;

		private final CompletableFuture<Boolean> begun;

		/**
		 * This turn's own write, if it is combinable, followed by the writes that were
		 * combined with it.
		 */
		private final List<CombinableWrite<?>> served = new ArrayList<>(1);

		/** While the turn lasts, only the turn's write uses this field. */
		private @Nullable Memory memory;

		/**
		 * The time at which the running application function was called; {@code null} if
		 * none is running.
		 */
		private @Nullable Long calledNanos;

		private Turn(KeyQueue queue, boolean waits, long patienceNanos, @Nullable CombinableWrite<?> write) {
			this.queue = queue;
			this.waits = waits;
			this.patienceNanos = patienceNanos;
			this.begun = waits ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
			if (write != null) {
				this.served.add(write);
			}
		}

		/**
		 * Returns the previous turn's memory if it has the given type. Otherwise,
		 * replaces it with a new one from the factory.
		 */
		public <M extends Memory> M memory(Class<M> type, Supplier<M> factory) {
			Memory left = this.memory;
			if (left != null) {
				if (type.isInstance(left)) {
					return type.cast(left);
				}
				left.suspend().run();
			}
			M created = factory.get();
			this.memory = created;
			return created;
		}

		/**
		 * Removes and returns the writes of the given type that wait directly behind this
		 * turn. They are completed at the end of this turn.
		 */
		public <W> List<W> takeWaiting(Class<W> type) {
			List<W> taken = new ArrayList<>();
			synchronized (KeyQueues.this.lock) {
				Queue<Turn> waiting = this.queue.waiting;
				while (!waiting.isEmpty() && waiting.element().offers(type)) {
					CombinableWrite<?> write = waiting.remove().served.get(0);
					this.served.add(write);
					taken.add(type.cast(write));
				}
			}
			return taken;
		}

		/** Whether this turn had to wait for another one. */
		public boolean hasWaited() {
			return this.waits;
		}

		/** Whether another write waits for the end of this turn. */
		boolean isAwaited() {
			synchronized (KeyQueues.this.lock) {
				return equals(this.queue.holder) && !this.queue.waiting.isEmpty();
			}
		}

		private boolean offers(Class<?> type) {
			return !this.served.isEmpty() && type.isInstance(this.served.get(0));
		}

		/**
		 * Calls a function of the application. This turn can only be overtaken during
		 * such a call.
		 */
		<T> T call(Supplier<T> function) {
			setCalled(System.nanoTime());
			try {
				return BlockingCall.outside(function);
			}
			finally {
				setCalled(null);
			}
		}

		private void setCalled(@Nullable Long nanos) {
			synchronized (KeyQueues.this.lock) {
				this.calledNanos = nanos;
				this.queue.watchHolder();
			}
		}

		/**
		 * Starts the write when the turn begins. After a wait, it switches threads, since
		 * the previous turn ends on another caller's thread, with that caller's trace and
		 * user.
		 */
		private <T extends @Nullable Object> CompletableFuture<T> start(Supplier<CompletableFuture<T>> write) {
			return this.waits ? this.begun.thenComposeAsync((now) -> write.get(), Step.EXECUTOR)
					: this.begun.thenCompose((now) -> write.get());
		}

		private void await() {
			if (Thread.interrupted()) {
				throw KvException.interrupted(new InterruptedException());
			}
			Futures.await(this.begun);
		}

		private void begin() {
			this.begun.complete(true);
		}

		private void refuse(RuntimeException outage) {
			this.begun.completeExceptionally(new KvOutageException(
					"Nothing was written, since the store was unavailable for the updates before this one: "
							+ outage.getMessage(),
					outage, false));
		}

		/**
		 * Leaves the queue, whether or not the turn has begun. A further call has no
		 * effect.
		 */
		void end(@Nullable Throwable failure) {
			List<Runnable> afterwards = new ArrayList<>(1);
			synchronized (KeyQueues.this.lock) {
				if (equals(this.queue.holder)) {
					this.queue.countOutcome((failure != null) ? Futures.unwrap(failure) : null, afterwards);
					this.queue.handOver(this, afterwards);
				}
				else {
					this.queue.waiting.remove(this);
					this.queue.watchHolder();
					suspend(afterwards);
				}
				this.memory = null;
			}
			afterwards.forEach(Runnable::run);
		}

		private void suspend(List<Runnable> afterwards) {
			if (this.memory != null) {
				afterwards.add(this.memory.suspend());
			}
		}

	}

}
