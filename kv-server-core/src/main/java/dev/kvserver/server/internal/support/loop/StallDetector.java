package dev.kvserver.server.internal.support.loop;

import java.util.concurrent.TimeUnit;

/**
 * Lets other threads see how long a thread has been busy with one piece of work, such as
 * a disk sync, since a thread that hangs cannot report this itself. One thread at a time
 * does the work; any thread can ask, without blocking. Uses {@link System#nanoTime()}
 * rather than the server's clock.
 */
public final class StallDetector {

	/** After this time, the server's health check reports the work as hanging. */
	private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(3);

	private static final long IDLE = Long.MIN_VALUE;

	private final String work;

	private volatile long beginNanos = IDLE;

	/**
	 * Creates an instance without work in progress.
	 * @param work what the thread does, for messages, as in "writing the log"
	 */
	public StallDetector(String work) {
		this.work = work;
	}

	/** Called before a piece of work. */
	public void begin() {
		this.beginNanos = System.nanoTime();
	}

	/** Called after a piece of work, even if it has failed. */
	public void end() {
		this.beginNanos = IDLE;
	}

	/**
	 * Returns for how long the current piece of work has been running.
	 * @return nanoseconds, 0 if there is none
	 */
	public long busyNanos() {
		long nowNanos = System.nanoTime();
		long begin = this.beginNanos;
		return (begin != IDLE) ? Math.max(1, nowNanos - begin) : 0;
	}

	/**
	 * Describes work that hangs.
	 * @return a reason for users; empty unless it has been running for three seconds
	 */
	public String stallReason() {
		long nanos = busyNanos();
		return (nanos < HANGING_NANOS) ? ""
				: this.work + " has not finished for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s";
	}

	/**
	 * Returns an agent whose turns are the pieces of work.
	 * @param agent does the work
	 * @return the agent to run instead
	 */
	public Agent of(Agent agent) {
		return agent.withTurn(() -> {
			begin();
			try {
				return agent.doWork();
			}
			finally {
				end();
			}
		});
	}

}
