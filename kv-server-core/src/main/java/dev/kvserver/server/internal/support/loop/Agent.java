package dev.kvserver.server.internal.support.loop;

import java.util.function.Consumer;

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

	/**
	 * Returns a wrapper of this agent that delegates each turn to {@code turn}, which
	 * usually calls this agent's {@link #doWork()}.
	 */
	default Agent withTurn(Agent turn) {
		return new Agent() {

			@Override
			public int doWork() throws Exception {
				return turn.doWork();
			}

			@Override
			public long idleNanos() {
				return Agent.this.idleNanos();
			}

			@Override
			public void onClose() {
				Agent.this.onClose();
			}

		};
	}

	/**
	 * Returns a wrapper of this agent that keeps the thread running when a turn fails
	 * with the given type of exception.
	 * @param retried the type of exception to catch
	 * @param log receives each caught exception
	 */
	default Agent retrying(Class<? extends Throwable> retried, Consumer<Throwable> log) {
		return withTurn(() -> {
			try {
				return doWork();
			}
			catch (Throwable ex) {
				if (!retried.isInstance(ex)) {
					throw ex;
				}
				try {
					log.accept(ex);
				}
				catch (Throwable again) {
					// The heap is exhausted. Memory may be available in the next turn.
				}
				return 0;
			}
		});
	}

}
