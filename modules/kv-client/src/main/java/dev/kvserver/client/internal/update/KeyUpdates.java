package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.client.internal.context.ClientContext;

import static java.util.Objects.requireNonNull;

/**
 * Changes single keys atomically. A conflict costs as much as a write, so the updates of
 * a key wait for each other within a client, and each starts from the value that its
 * predecessor has written. Only the comparison in each write makes it correct. A write
 * whose response is lost is applied at most once. Thread-safe.
 * <p>
 * A function gets the entry, or {@code null} if there is none or it has expired. It is
 * called again if that entry turns out to be old. After conflicts for the whole timeout,
 * the update fails with a {@code KvConflictException}. The wait for its turn does not
 * count.
 */
public final class KeyUpdates {

	/** Has a value while the thread is in {@link #run}. */
	private static final ThreadLocal<Boolean> RUNNING = new ThreadLocal<>();

	private final ClientContext client;

	private final Queues queues;

	private KeyUpdates(ClientContext client) {
		this.client = client;
		this.queues = client.shared(Queues.class, Queues::new);
	}

	/** Returns the updates of a client. All its views share their queues. */
	public static KeyUpdates of(ClientContext client) {
		return new KeyUpdates(client);
	}

	/**
	 * Runs an update with a write of its own. Its function and its requests run on the
	 * calling thread.
	 */
	public <R extends @Nullable Object> R run(ByteString key, Duration timeout,
			Function<@Nullable KvEntry, Change<R>> function) {
		AtomicReference<Turns.Turn> turn = new AtomicReference<>();
		Update<R> update = new Update<>(
				(entry) -> requireNonNull(turn.get()).call(() -> BlockingCall.outside(() -> function.apply(entry))),
				timeout, System::nanoTime);
		boolean nested = RUNNING.get() != null;
		KeyQueue queue = this.queues.enter(this.client, new Name(key, false));
		try {
			RUNNING.set(true);
			long patienceNanos = Math.min(update.timeoutNanos,
					TimeUnit.NANOSECONDS.convert(this.client.requestTimeout()));
			while (!update.hasOutcome()) {
				long arrivalNanos = System.nanoTime();
				// The holder might be waiting for the outer update of this thread.
				Turns.Turn taken = nested ? queue.turns.takeAtOnce() : queue.turns.take(patienceNanos);
				turn.set(taken);
				update.extendTimeout(System.nanoTime() - arrivalNanos);
				write(taken, update);
			}
			return update.outcome();
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		finally {
			if (!nested) {
				RUNNING.remove();
			}
			this.queues.leave(queue);
		}
	}

	private void write(Turns.Turn turn, Update<?> update) {
		KvException failure = null;
		try {
			Step.run(() -> turn.writer().write(this.client, new ArrayList<>(List.of(update)), List::of, turn));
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
	 * Starts an update that shares a write with the others that wait for the key, so
	 * watches only see the last value. The function runs on any thread, and must not
	 * block. Cancelling the future withdraws an update that has not been sent.
	 */
	public <R extends @Nullable Object> CompletableFuture<R> submit(ByteString key, Duration timeout,
			Function<@Nullable KvEntry, Change<R>> function) {
		Update<R> update = new Update<>(function, timeout, this.client.timer()::nanoTime);
		KeyQueue queue = this.queues.enter(this.client, new Name(key, true));
		queue.waiting.add(update);
		if (queue.writing.tryAcquire()) {
			writeWaiting(queue);
		}
		else {
			this.queues.leave(queue);
		}
		return update.future;
	}

	private void writeWaiting(KeyQueue queue) {
		List<Update<?>> batch = queue.takeWaiting();
		Thread starter = Thread.currentThread();
		AtomicBoolean started = new AtomicBoolean();
		Step.runAsync(() -> queue.turns.writer().write(this.client.background(), batch, queue::takeWaiting, null),
				(failure) -> {
					// The next write starts first, since dependent stages may wait for
					// it.
					queue.writing.release();
					if (queue.waiting.isEmpty() || !queue.writing.tryAcquire()) {
						this.queues.leave(queue);
					}
					else if (started.get() || !starter.equals(Thread.currentThread())) {
						writeWaiting(queue);
					}
					else {
						// A store that responds at once could keep this thread forever.
						Step.EXECUTOR.execute(() -> writeWaiting(queue));
					}
					batch.forEach((update) -> update.complete(failure));
				});
		started.set(true);
	}

	/** Combined updates have their own queue, so they never wait for a slow function. */
	private record Name(ByteString key, boolean combined) {
	}

	/** The updates of one key. */
	private static final class KeyQueue {

		private final Name name;

		private final Turns turns;

		/**
		 * The right of combined updates to use the writer. They wait without a thread.
		 */
		private final Semaphore writing = new Semaphore(1);

		/** The combined updates that are not in a write yet. */
		private final Queue<Update<?>> waiting = new ConcurrentLinkedQueue<>();

		/** How many have entered and not left. Guarded by the {@link Queues}. */
		private int users;

		KeyQueue(ClientContext client, Name name) {
			this.name = name;
			this.turns = new Turns(() -> new KeyWriter(client, name.key(), name.combined()));
		}

		List<Update<?>> takeWaiting() {
			List<Update<?>> taken = new ArrayList<>();
			for (int left = this.waiting.size(); left > 0; left--) {
				taken.add(this.waiting.remove());
			}
			return taken;
		}

	}

	/** The queues of a client that are in use, and those that were used last. */
	private static final class Queues {

		private static final int IDLE_MAX = 4_096;

		private static final int IDLE_KEY_BYTES_MAX = 1_024;

		private final Map<Name, KeyQueue> active = new HashMap<>();

		private final Map<Name, KeyQueue> idle = new LinkedHashMap<>();

		synchronized KeyQueue enter(ClientContext client, Name name) {
			KeyQueue queue = this.active.computeIfAbsent(name,
					(any) -> Objects.requireNonNullElseGet(this.idle.remove(name), () -> new KeyQueue(client, name)));
			queue.users++;
			return queue;
		}

		void leave(KeyQueue queue) {
			Runnable release;
			synchronized (this) {
				if (--queue.users > 0) {
					return;
				}
				release = queue.turns.writer().suspend();
				this.active.remove(queue.name);
				if (queue.name.key().size() <= IDLE_KEY_BYTES_MAX) {
					this.idle.put(queue.name, queue);
				}
				if (this.idle.size() > IDLE_MAX) {
					this.idle.remove(this.idle.keySet().iterator().next());
				}
			}
			release.run();
		}

	}

}
