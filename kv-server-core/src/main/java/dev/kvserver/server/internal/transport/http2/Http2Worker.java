package dev.kvserver.server.internal.transport.http2;

import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.netty.util.concurrent.EventExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the connections of an event loop share: tasks submitted by other
 * threads, and buffers that a connection only needs during its turn (see
 * {@link Http2Connection}).
 * <p>
 * Other threads push their tasks on a lock-free stack. Only a thread that finds the stack
 * empty wakes the event loop, which then runs all tasks and sends their output with one
 * write per connection. A batch of responses therefore costs one wake-up.
 */
public final class Http2Worker {

	/** The size of an output buffer. It is large enough for any frame. */
	static final int CHUNK_BYTES = 64 << 10;

	private static final int MIN_INPUT_BYTES = 64 << 10;

	private static final int CHUNKS_KEPT = 8;

	/**
	 * The maximum number of connections with unflushed output. Each of them holds a
	 * buffer.
	 */
	private static final int MAX_UNSENT = 32;

	/** Smaller tasks are not counted in the memory budget. */
	private static final int FREE_BYTES = 16 << 10;

	private static final Logger logger = LoggerFactory.getLogger(Http2Worker.class);

	private final EventExecutor executor;

	private final MemoryBudget memory;

	private final AtomicReference<@Nullable EventLoopTask> newest = new AtomicReference<>();

	private final Runnable work = this::work;

	/**
	 * Whether tasks are pending because waking the event loop failed for lack of memory.
	 */
	private volatile boolean missedWakeUp;

	/* Confined to the event loop. */

	final HeaderList fields = new HeaderList();

	private byte @Nullable [] input;

	private final ArrayDeque<byte[]> chunks = new ArrayDeque<>(CHUNKS_KEPT);

	private boolean working;

	/** A linked list of the connections with unsent output. */
	private @Nullable Http2Connection unsent;

	private int unsentCount;

	/** The time at which the most recently paused connection resumes. */
	private long pausedUntilNanos = System.nanoTime();

	/**
	 * Creates the state of an event loop.
	 * @param executor the event loop
	 * @param memory counts the memory of waiting tasks
	 */
	public Http2Worker(EventExecutor executor, MemoryBudget memory) {
		this.executor = executor;
		this.memory = memory;
	}

	/**
	 * Returns how long a connection has to pause after a long turn. Paused connections
	 * resume one after the other, so that together they use half of the event loop's
	 * time.
	 */
	long pauseAfter(long usedNanos) {
		long now = System.nanoTime();
		long pause = Math.max(this.pausedUntilNanos - now + usedNanos, 0) + usedNanos;
		this.pausedUntilNanos = now + pause;
		return pause;
	}

	/** Whether the calling thread is the event loop. */
	boolean inEventLoop() {
		return this.executor.inEventLoop();
	}

	/**
	 * Runs a task on the event loop. Tasks run in the order of submission, and are
	 * dropped if the port has been closed. Thread-safe.
	 * @param task the task
	 * @param bytes the memory that the task uses until it runs
	 */
	void submit(EventLoopTask task, int bytes) {
		if (bytes > FREE_BYTES) {
			task.countedBytes = bytes;
			this.memory.take(bytes);
		}
		EventLoopTask before;
		do {
			before = this.newest.get();
			task.next = before;
		}
		while (!this.newest.compareAndSet(before, task));
		if (before == null || this.missedWakeUp) {
			wake();
		}
	}

	private void wake() {
		this.missedWakeUp = false;
		try {
			this.executor.execute(this.work);
		}
		catch (RejectedExecutionException ex) {
			logger.debug("Tasks were dropped because the port is closed", ex);
			EventLoopTask dropped = inOrder(this.newest.getAndSet(null));
			while (dropped != null) {
				this.memory.release(dropped.countedBytes);
				dropped = dropped.next;
			}
		}
		catch (Throwable ex) {
			// Do not rethrow: the task is already queued, so the caller must not treat it
			// as failed.
			this.missedWakeUp = true;
		}
	}

	private void work() {
		this.working = true;
		EventLoopTask task = inOrder(this.newest.getAndSet(null));
		while (task != null) {
			EventLoopTask next = task.next;
			task.next = null;
			run(task);
			if (this.unsentCount >= MAX_UNSENT) {
				sendAll();
			}
			task = next;
		}
		this.working = false;
		sendAll();
	}

	private static @Nullable EventLoopTask inOrder(@Nullable EventLoopTask newest) {
		EventLoopTask first = null;
		EventLoopTask each = newest;
		while (each != null) {
			EventLoopTask older = each.next;
			each.next = first;
			first = each;
			each = older;
		}
		return first;
	}

	/** Runs a task. If it fails, other tasks must not be affected. */
	private void run(EventLoopTask task) {
		int bytes = task.countedBytes;
		task.countedBytes = 0;
		try {
			task.run();
		}
		catch (Throwable ex) {
			abort(task, ex);
		}
		if (bytes > 0) {
			this.memory.release(bytes);
		}
	}

	/** Aborts a task. This can itself fail if the heap is exhausted. */
	private static void abort(EventLoopTask task, Throwable failure) {
		try {
			task.abort(failure);
		}
		catch (Throwable ex) {
			logger.error("A task could not be aborted", ex);
		}
	}

	/** Schedules a flush for a connection that has written outside of its own turn. */
	void sendLater(Http2Connection connection) {
		if (connection.isUnsent) {
			return;
		}
		connection.isUnsent = true;
		if (this.missedWakeUp || (this.unsent == null && !this.working)) {
			wake();
		}
		connection.nextUnsent = this.unsent;
		this.unsent = connection;
		this.unsentCount++;
	}

	private void sendAll() {
		while (this.unsent != null) {
			Http2Connection connection = this.unsent;
			this.unsent = connection.nextUnsent;
			this.unsentCount--;
			connection.nextUnsent = null;
			connection.isUnsent = false;
			try {
				connection.sendNow();
			}
			catch (Throwable ex) {
				connection.abort(ex);
			}
		}
	}

	/**
	 * Borrows the input buffer. Allocates a new buffer if the shared one is in use or too
	 * small.
	 */
	byte[] takeInput(int bytes) {
		byte[] lent = this.input;
		this.input = null;
		return (lent != null && lent.length >= bytes) ? lent : new byte[Math.max(MIN_INPUT_BYTES, bytes)];
	}

	void returnInput(byte[] lent) {
		if (lent.length <= 4 * MIN_INPUT_BYTES) {
			this.input = lent;
		}
	}

	/** Borrows a buffer for output. */
	byte[] takeChunk() {
		return this.chunks.isEmpty() ? new byte[CHUNK_BYTES] : this.chunks.pop();
	}

	void returnChunk(byte[] lent) {
		if (this.chunks.size() < CHUNKS_KEPT) {
			this.chunks.push(lent);
		}
	}

}
