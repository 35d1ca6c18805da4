package dev.kvserver.server.internal.support.loop;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.kvserver.api.internal.DaemonThreads;

/**
 * A thread that runs an {@link Agent} and sleeps while there is nothing to do. Other
 * threads add work to a queue of the agent and then call {@link #wakeUp()}, which only
 * reads a volatile field while the thread is busy.
 * <p>
 * An exception of the agent ends the thread and is reported to the owner.
 */
public final class LoopThread implements AgentRunner {

	private final Agent agent;

	private final Consumer<Throwable> onFailure;

	private final Thread thread;

	private final AtomicBoolean asleep = new AtomicBoolean();

	private volatile boolean closed;

	/** Whether {@link Agent#onClose()} was called and has failed. */
	private volatile boolean endFailed;

	/** The number of completed turns. Only written by the thread itself. */
	private volatile long turns;

	/**
	 * Creates the thread without starting it.
	 * @param name the name of the thread
	 * @param agent the work
	 * @param onFailure called on this thread if an exception has ended the loop; must not
	 * allocate memory, since the exception can be an {@link OutOfMemoryError}
	 */
	public LoopThread(String name, Agent agent, Consumer<Throwable> onFailure) {
		this.agent = agent;
		this.onFailure = onFailure;
		this.thread = DaemonThreads.create(name, this::run);
	}

	@Override
	public void start() {
		this.thread.start();
	}

	@Override
	public void wakeUp() {
		if (this.asleep.get() && this.asleep.compareAndSet(true, false)) {
			LockSupport.unpark(this.thread);
		}
	}

	@Override
	public long turns() {
		return this.turns;
	}

	@Override
	public void close() {
		this.closed = true;
		this.asleep.set(false);
		LockSupport.unpark(this.thread);
		Uninterruptibles.joinUninterruptibly(this.thread);
		if (this.endFailed) {
			end();
		}
	}

	private void end() {
		this.endFailed = true;
		this.agent.onClose();
		this.endFailed = false;
	}

	private void run() {
		try {
			while (!this.closed) {
				if (turn() == 0) {
					sleep();
				}
			}
		}
		catch (Throwable ex) {
			this.onFailure.accept(ex);
		}
		finally {
			this.turns = Long.MAX_VALUE;
			end();
		}
	}

	@SuppressWarnings("NonAtomicVolatileUpdate") // one writer
	private int turn() throws Exception {
		int done = this.agent.doWork();
		this.turns++;
		return done;
	}

	/**
	 * Sets the flag, checks for work once more, and then parks. Work that is added after
	 * this check finds the flag set, so the thread is unparked.
	 */
	private void sleep() throws Exception {
		this.asleep.set(true);
		if (this.closed || turn() != 0) {
			this.asleep.set(false);
			return;
		}
		long nanos = this.agent.idleNanos();
		while (this.asleep.get() && !this.closed) {
			if (nanos == Long.MAX_VALUE) {
				LockSupport.park(this);
			}
			else {
				LockSupport.parkNanos(this, nanos);
				this.asleep.set(false);
			}
			if (Thread.interrupted()) {
				this.asleep.set(false);
			}
		}
	}

}
