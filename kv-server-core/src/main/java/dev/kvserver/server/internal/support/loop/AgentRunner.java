package dev.kvserver.server.internal.support.loop;

/** Runs the turns of an {@link Agent}, one at a time. */
public interface AgentRunner extends AutoCloseable {

	/** Begins with the first turn. */
	void start();

	/**
	 * Requests another turn. Any thread; does not block. The work must have been added
	 * with a volatile write, an atomic update or a lock, or the agent may miss it.
	 */
	void wakeUp();

	/**
	 * Returns the number of completed turns. Once the number has grown by two, at least
	 * one complete turn has run in between.
	 * @return the number; {@link Long#MAX_VALUE} when the agent has ended
	 */
	long turns();

	/**
	 * Ends the agent after its current turn, and waits for that. If
	 * {@link Agent#onClose()} has failed before, it is called again. Must not be called
	 * by the agent itself.
	 */
	@Override
	void close();

}
