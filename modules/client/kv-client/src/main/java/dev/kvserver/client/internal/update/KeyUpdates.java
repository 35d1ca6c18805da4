package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.context.ClientContext;
import org.jspecify.annotations.Nullable;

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

	private final Shared shared;

	private KeyUpdates(ClientContext client) {
		this.client = client;
		this.shared = client.shared(Shared.class, Shared::new);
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
		Turns turns = this.shared.single.enter(key, () -> new Turns(() -> new KeyWriter(this.client, key, false)));
		try {
			RUNNING.set(true);
			long patienceNanos = Math.min(update.timeoutNanos,
					TimeUnit.NANOSECONDS.convert(this.client.requestTimeout()));
			while (!update.hasOutcome()) {
				long arrivalNanos = System.nanoTime();
				// The holder might be waiting for the outer update of this thread.
				Turns.Turn taken = nested ? turns.takeAtOnce() : turns.take(patienceNanos);
				turn.set(taken);
				update.conflicts.skip(System.nanoTime() - arrivalNanos);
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
			this.shared.single.leave(key);
		}
	}

	private void write(Turns.Turn turn, Update<?> update) {
		KvException failure = null;
		try {
			Step.run(() -> turn.writer().write(this.client, update, turn));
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
		this.shared.combined.submit(this.client, key, update, () -> new KeyWriter(this.client, key, true));
		return update.future;
	}

	/** Combined updates have their own queues, so they never wait for a slow function. */
	private static final class Shared {

		private final KeyStates<Turns> single = new KeyStates<>((turns) -> turns.writer().suspend());

		private final Batches<Update<?>> combined = new Batches<>();

	}

}
