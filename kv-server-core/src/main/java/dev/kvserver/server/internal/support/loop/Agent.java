package dev.kvserver.server.internal.support.loop;

/**
 * The work of one thread, divided into short iterations called turns. An
 * {@link AgentRunner} runs them. Simulations call them directly, which tests the same
 * code without threads.
 */
public interface Agent {

	/**
	 * Processes a limited amount of the available work. Does not wait for more.
	 * @return how much was done; if 0, the thread sleeps until it is woken up or until
	 * {@link #idleNanos()} have passed
	 * @throws Exception if the thread has to end because of a failure
	 */
	int doWork() throws Exception;

	/**
	 * Returns how long the thread can sleep if there is nothing to do.
	 * @return nanoseconds, above 0; without limit by default
	 */
	default long idleNanos() {
		return Long.MAX_VALUE;
	}

	/**
	 * Called after the last turn. If this fails, it is called once more by
	 * {@link AgentRunner#close()}.
	 */
	default void onClose() {
	}

}
