package dev.kvserver.client.internal.call;

import java.time.Duration;

import dev.kvserver.api.Clock;

/**
 * A clock that can also run tasks later. Implementations are thread-safe. Tests can use
 * one with virtual time.
 */
public interface KvTimer extends Clock {

	/**
	 * Runs a task once after a delay. The task must be short and must not block.
	 * @param task the task
	 * @param delay the delay, 0 or more
	 * @return cancels the task if it has not started
	 */
	Runnable schedule(Runnable task, Duration delay);

}
