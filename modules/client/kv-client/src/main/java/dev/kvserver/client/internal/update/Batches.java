package dev.kvserver.client.internal.update;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.spi.KvTracer;

/**
 * Combines the updates of a key. Those that arrive during a write form the next one, so
 * batches grow with the load, and none waits to be filled. Updates wait without a thread.
 * A write belongs to the trace of its first update, and each update completes in its own.
 * Thread-safe.
 *
 * @param <U> the type of the updates
 */
public final class Batches<U extends Batches.Member> {

	private final KeyStates<KeyQueue<U>> queues = new KeyStates<>((queue) -> queue.writer.suspend());

	/**
	 * Adds an update to the next write of its key, and does not block.
	 * @param factory creates the writer if the key has none
	 */
	public void submit(ClientContext client, ByteString key, U update, Supplier<Writer<U>> factory) {
		update.trace = currentTrace(client);
		KeyQueue<U> queue = this.queues.enter(key, () -> new KeyQueue<>(factory.get()));
		queue.waiting.add(update);
		if (queue.writing.tryAcquire()) {
			writeWaiting(client.background(), key, queue);
		}
		else {
			this.queues.leave(key);
		}
	}

	private void writeWaiting(ClientContext client, ByteString key, KeyQueue<U> queue) {
		List<U> batch = queue.takeWaiting();
		Thread starter = Thread.currentThread();
		AtomicBoolean started = new AtomicBoolean();
		Consumer<@Nullable Throwable> onEnd = (failure) -> {
			// The next write starts first, since dependent stages may wait for it.
			queue.writing.release();
			if (queue.waiting.isEmpty() || !queue.writing.tryAcquire()) {
				this.queues.leave(key);
			}
			else if (started.get() || !starter.equals(Thread.currentThread())) {
				writeWaiting(client, key, queue);
			}
			else {
				// A store that responds at once could keep this thread forever.
				Step.EXECUTOR.execute(() -> writeWaiting(client, key, queue));
			}
			batch.forEach((update) -> update.end(failure));
		};
		Step.runAsync(
				() -> batch.isEmpty() ? Step.END
						: batch.get(0).inTrace(() -> queue.writer.write(client, batch, queue::takeWaiting)),
				(failure) -> outsideOfTraces(client, () -> onEnd.accept(failure)));
		started.set(true);
	}

	/** A response arrives in the trace of one update, which the others must not join. */
	private static void outsideOfTraces(ClientContext client, Runnable task) {
		if (currentTrace(client) != null) {
			Step.EXECUTOR.execute(task);
		}
		else {
			task.run();
		}
	}

	private static KvTracer.@Nullable Context currentTrace(ClientContext client) {
		KvTracer tracer = client.tracer();
		return (tracer != null) ? tracer.current() : null;
	}

	/** An update in a batch. */
	public abstract static class Member {

		/** That of the caller, if any. */
		KvTracer.@Nullable Context trace;

		/** Tells the caller its outcome, unless a request has failed. */
		protected abstract void complete(@Nullable Throwable requestFailure);

		final void end(@Nullable Throwable requestFailure) {
			inTrace(() -> {
				complete(requestFailure);
				return true;
			});
		}

		final <T> T inTrace(Supplier<T> work) {
			return (this.trace != null) ? this.trace.run(work) : work.get();
		}

	}

	/**
	 * Writes the batches of one key, one after the other.
	 *
	 * @param <U> the type of the updates
	 */
	public interface Writer<U> {

		/**
		 * Applies updates in one write. At the end, each one in the batch has its
		 * outcome.
		 * @param client sends the requests
		 * @param batch the updates; those that are cancelled or time out are removed
		 * @param arrivals further updates, which may be added before an attempt
		 * @return the first step
		 */
		Step write(ClientContext client, List<U> batch, Supplier<List<U>> arrivals);

		/** Called when no update waits. The result must be run, outside of any lock. */
		default Runnable suspend() {
			return () -> {
			};
		}

	}

	/** The updates of one key. */
	private static final class KeyQueue<U> {

		private final Writer<U> writer;

		/** The right to use the writer. */
		private final Semaphore writing = new Semaphore(1);

		/** The updates that are not in a write yet. */
		private final Queue<U> waiting = new ConcurrentLinkedQueue<>();

		KeyQueue(Writer<U> writer) {
			this.writer = writer;
		}

		List<U> takeWaiting() {
			List<U> taken = new ArrayList<>();
			for (int left = this.waiting.size(); left > 0; left--) {
				taken.add(this.waiting.remove());
			}
			return taken;
		}

	}

}
