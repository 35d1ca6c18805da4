package dev.kvserver.server.internal.support.loop;

/** Creates threads that report failures to the engine and are closed with it. */
@FunctionalInterface
public interface LoopThreads {

	/**
	 * Creates a thread without starting it.
	 * @param name the name of the thread
	 * @param agent the work
	 * @return the thread
	 */
	LoopThread make(String name, Agent agent);

}
