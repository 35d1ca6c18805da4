package dev.kvserver.raft;

import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventPoller;
import com.lmax.disruptor.EventPoller.PollState;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.SequenceBarrier;
import com.lmax.disruptor.WaitStrategy;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import org.jspecify.annotations.Nullable;

/**
 * A queue of events with a thread that processes them. There are two ways to save the
 * time in which that thread wakes up: it polls for a while before it sleeps, or the
 * thread that adds an event also processes it. Events are always processed in order, and
 * by one thread at a time.
 */
final class EngineQueue implements AutoCloseable {

	/** The time of a write in a cluster with fast disks and a fast network. */
	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	private final RingBuffer<Object> events;

	private final EventPoller<Object> poller;

	private final EventPoller.Handler<Object> handler;

	private final BooleanSupplier polls;

	private final Consumer<Throwable> onFailure;

	private final LoopThread thread;

	/** Held while events are processed. */
	private final ReentrantLock processing = new ReentrantLock();

	/** The thread that is adding events which it is going to process. */
	private final AtomicReference<@Nullable Thread> caller = new AtomicReference<>();

	/**
	 * Creates the queue and starts its thread.
	 * @param name the name of the thread
	 * @param factory creates the objects for events, which are reused
	 * @param capacity the number of these objects, a power of two
	 * @param handler processes an event, and returns {@code true}
	 * @param polls whether the thread polls before it sleeps the next time, see
	 * {@link Agent#spinNanos()}; called by that thread
	 * @param onFailure receives exceptions of the handler
	 */
	EngineQueue(String name, EventFactory<Object> factory, int capacity, EventPoller.Handler<Object> handler,
			BooleanSupplier polls, Consumer<Throwable> onFailure) {
		Worker worker = new Worker();
		this.events = RingBuffer.createMultiProducer(factory, capacity, worker);
		this.poller = this.events.newPoller();
		this.events.addGatingSequences(this.poller.getSequence());
		this.handler = handler;
		this.polls = polls;
		this.onFailure = onFailure;
		this.thread = new LoopThread(name, worker, onFailure);
		this.thread.start();
	}

	/** Any thread can add events to it. */
	RingBuffer<Object> events() {
		return this.events;
	}

	/**
	 * Runs a task, and then processes the events that it has added on the calling thread,
	 * unless events are already being processed.
	 * @param task the task, which must not wait until an event is processed
	 */
	void processAfter(Runnable task) {
		if (this.processing.isLocked() || !this.caller.compareAndSet(null, Thread.currentThread())) {
			task.run();
			return;
		}
		try {
			task.run();
		}
		finally {
			this.caller.set(null);
			if (this.processing.tryLock()) {
				processAndUnlock();
			}
			else {
				this.thread.wakeUp();
			}
		}
	}

	/** Returns whether there were events. */
	private boolean processAndUnlock() {
		try {
			return this.poller.poll(this.handler) == PollState.PROCESSING;
		}
		catch (Throwable ex) {
			this.onFailure.accept(ex);
			return false;
		}
		finally {
			this.processing.unlock();
		}
	}

	/** Ends the thread, and waits for that. */
	@Override
	public void close() {
		this.thread.close();
	}

	/** The work of the thread. It is notified of each new event. */
	private final class Worker implements Agent, WaitStrategy {

		@Override
		@SuppressWarnings("LockNotBeforeTry") // the method has the block
		public int doWork() {
			EngineQueue.this.processing.lock();
			return processAndUnlock() ? 1 : 0;
		}

		@Override
		public long spinNanos() {
			return EngineQueue.this.polls.getAsBoolean() ? POLL_NANOS : 0;
		}

		@Override
		public void signalAllWhenBlocking() {
			// The event was published without a volatile write. It must be visible before
			// this finds the thread awake, which would otherwise go to sleep without it.
			VarHandle.fullFence();
			if (!Thread.currentThread().equals(EngineQueue.this.caller.get())) {
				EngineQueue.this.thread.wakeUp();
			}
		}

		@Override
		public long waitFor(long sequence, Sequence cursor, Sequence dependent, SequenceBarrier barrier) {
			throw new UnsupportedOperationException("events are polled");
		}

	}

}
