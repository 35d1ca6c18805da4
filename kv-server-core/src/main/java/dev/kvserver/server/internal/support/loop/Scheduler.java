package dev.kvserver.server.internal.support.loop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import dev.kvserver.api.Clock;

/**
 * Runs the agents of an engine. One thread keeps the timers of all periodic agents, and
 * runs the non-blocking agents. An exception ends only the agent that has thrown it.
 * <p>
 * Unlike a {@code ScheduledExecutorService}, this scheduler follows a test clock. It also
 * allocates no memory to wake up an agent or to wait, so a full heap cannot stop it
 * silently.
 */
public final class Scheduler {

	private static final String THREAD_NAME = "kv-scheduler";

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Closer closer;

	private final BiConsumer<String, Throwable> onFailure;

	private final LoopThread thread;

	private final List<AgentRunner> runners = new CopyOnWriteArrayList<>();

	/**
	 * Starts the thread.
	 * @param clock the clock; all agents are woken up when it jumps
	 * @param closer closes the thread, and each agent in the reverse order of creation
	 * @param onFailure receives the name of a thread and the exception of an agent; must
	 * not allocate memory
	 */
	public Scheduler(Clock clock, Closer closer, BiConsumer<String, Throwable> onFailure) {
		this.closer = closer;
		this.onFailure = onFailure;
		this.thread = closer.add(newThread(THREAD_NAME, new Dispatcher()));
		closer.add(clock.onMove(() -> this.runners.forEach(AgentRunner::wakeUp))::run);
		this.thread.start();
	}

	/** Adds an agent that never blocks, without starting it. */
	public AgentRunner shared(Agent agent) {
		return add(new Task(THREAD_NAME, agent, Runnable::run));
	}

	/** Adds an agent that may block. It has a thread only while it has work. */
	public AgentRunner blocking(String name, Agent agent) {
		return add(new Task(name, agent, this.closer.add(new WorkerPool(name, 1, 1)).executor()));
	}

	/**
	 * Adds an agent with a dedicated thread, for work that runs often or that requests
	 * wait for.
	 */
	public AgentRunner dedicated(String name, Agent agent) {
		return add(newThread(name, agent));
	}

	/** Returns the runners of all agents. Any thread. */
	public List<AgentRunner> runners() {
		return List.copyOf(this.runners);
	}

	private LoopThread newThread(String name, Agent agent) {
		return new LoopThread(name, agent, (cause) -> this.onFailure.accept(name, cause));
	}

	private AgentRunner add(AgentRunner runner) {
		this.runners.add(runner);
		return this.closer.add(runner);
	}

	/** Gives each task that is due one turn. */
	private final class Dispatcher implements Agent {

		private long idleNanos;

		@Override
		public int doWork() {
			this.idleNanos = Long.MAX_VALUE;
			for (int i = 0; i < Scheduler.this.runners.size(); i++) {
				if (Scheduler.this.runners.get(i) instanceof Task task) {
					this.idleNanos = Math.min(this.idleNanos, task.dispatch());
				}
			}
			return (this.idleNanos == 0) ? 1 : 0;
		}

		@Override
		public long idleNanos() {
			return this.idleNanos;
		}

	}

	/** An agent without a thread of its own. Its monitor is held during a turn. */
	private final class Task implements AgentRunner, Runnable {

		private final String threadName;

		private final Agent agent;

		private final Executor executor;

		/**
		 * Whether the task is waiting for its next turn. Writing this volatile field
		 * publishes {@code idleSinceNanos} and {@code idleNanos}.
		 */
		private volatile boolean idle;

		private long idleSinceNanos;

		private long idleNanos;

		private volatile boolean woken = true;

		private volatile boolean closed;

		private volatile long turns;

		/**
		 * Whether {@link Agent#onClose()} still has to be called. Guarded by
		 * {@code this}.
		 */
		private boolean started;

		Task(String threadName, Agent agent, Executor executor) {
			this.threadName = threadName;
			this.agent = agent;
			this.executor = executor;
		}

		@Override
		public synchronized void start() {
			this.started = true;
			sleep(0);
		}

		@Override
		public void wakeUp() {
			if (!this.woken) {
				this.woken = true;
				Scheduler.this.thread.wakeUp();
			}
		}

		@Override
		public long turns() {
			return this.closed ? Long.MAX_VALUE : this.turns;
		}

		/** Begins a turn and returns 0, or returns the time until the next one. */
		long dispatch() {
			if (!this.idle || this.closed) {
				return Long.MAX_VALUE;
			}
			long remainingNanos = this.idleNanos - (System.nanoTime() - this.idleSinceNanos);
			if (!this.woken && remainingNanos > 0) {
				return remainingNanos;
			}
			this.idle = false;
			this.woken = false;
			try {
				this.executor.execute(this);
			}
			catch (OutOfMemoryError | RejectedExecutionException ex) {
				// No thread can be created now, or the task has just been closed.
				sleep(RETRY_NANOS);
			}
			return 0;
		}

		@Override
		public synchronized void run() {
			try {
				if (!this.closed) {
					sleep((this.agent.doWork() > 0) ? 0 : this.agent.idleNanos());
					this.turns++;
				}
			}
			catch (Throwable ex) {
				Scheduler.this.onFailure.accept(this.threadName, ex);
				try {
					close();
				}
				catch (Throwable again) {
					// The closer tries again, and logs the failure.
				}
			}
		}

		private void sleep(long nanos) {
			this.idleSinceNanos = System.nanoTime();
			this.idleNanos = nanos;
			this.idle = true;
			Scheduler.this.thread.wakeUp();
		}

		@Override
		public void close() {
			this.closed = true;
			synchronized (this) {
				if (this.started) {
					this.agent.onClose();
					this.started = false;
				}
			}
		}

	}

}
