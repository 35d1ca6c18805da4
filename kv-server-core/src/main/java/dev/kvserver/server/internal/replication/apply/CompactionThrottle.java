package dev.kvserver.server.internal.replication.apply;

import java.time.Duration;

import dev.kvserver.api.Clock;

/**
 * Pauses between the steps in which compacted revisions are removed. Using a clock is
 * safe here, since the pauses do not affect the state. They only delay the responses to
 * physical compactions. Apply thread only.
 */
public final class CompactionThrottle {

	/** Without pauses. */
	public static final CompactionThrottle UNPAUSED = new CompactionThrottle(Duration.ZERO, () -> 0);

	private final long pauseNanos;

	private final Clock clock;

	private long nextNanos;

	/**
	 * Creates a throttle.
	 * @param pause the pause after each step, 0 for none
	 * @param clock measures the pause
	 */
	public CompactionThrottle(Duration pause, Clock clock) {
		this.pauseNanos = pause.toNanos();
		this.clock = clock;
		this.nextNanos = clock.nanoTime();
	}

	/** Returns how long to wait before the next step. */
	long remainingNanos() {
		return (this.pauseNanos == 0) ? 0 : Math.max(0, this.nextNanos - this.clock.nanoTime());
	}

	/** Starts the pause after a step. */
	void startPause() {
		if (this.pauseNanos > 0) {
			this.nextNanos = this.clock.nanoTime() + this.pauseNanos;
		}
	}

}
