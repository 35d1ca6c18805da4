package dev.kvserver.testing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * How tests wait: {@code await("a leader").until(cluster::hasLeader)}. If there is a
 * future, a latch or a queue for the event, tests block on that instead.
 */
public final class Waiting {

	/** Only a failing test waits this long, so it allows for a busy machine. */
	private static final Duration TIMEOUT = Duration.ofMinutes(2);

	private static final int MAX_POLL_MILLIS = 20;

	private Waiting() {
	}

	/**
	 * Begins to wait for a state that other threads or processes reach. The calling
	 * thread checks the condition at once, and then at intervals that grow from 1 to 20
	 * ms. After two minutes, it gets a {@code ConditionTimeoutException}.
	 * @return Awaitility with these settings
	 */
	public static ConditionFactory await() {
		return Awaitility.await()
			.atMost(TIMEOUT)
			.pollDelay(Duration.ZERO)
			.pollInterval((polls, previous) -> Duration.ofMillis(Math.min(polls, MAX_POLL_MILLIS)))
			.pollInSameThread()
			.dontCatchUncaughtExceptions();
	}

	/**
	 * Like {@link #await()}, with a name for the state.
	 * @param state what is waited for, for the message of a failure
	 * @return Awaitility with these settings
	 */
	public static ConditionFactory await(String state) {
		return await().alias(state);
	}

	/**
	 * Lets time pass where the time itself is a part of the test: the rate of a load, the
	 * duration of a fault, the delay of a network. It is not for waiting until something
	 * has happened. An interrupt ends the pause, and the thread stays interrupted.
	 * @param duration how long the calling thread blocks
	 */
	public static void pause(Duration duration) {
		try {
			TimeUnit.NANOSECONDS.sleep(duration.toNanos());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
