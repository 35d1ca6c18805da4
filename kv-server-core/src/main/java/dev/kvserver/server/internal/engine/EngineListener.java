package dev.kvserver.server.internal.engine;

/** Uses one engine of a server after the other. Called under the lock of the server. */
@FunctionalInterface
public interface EngineListener {

	/** Begins to use a new engine. After an exception, {@link #detach()} is called. */
	void attach(Engine engine);

	/** Called before an engine is closed, and before another one is attached. */
	default void detach() {
	}

	/**
	 * Called when the engine was closed, and the server continues without one for now.
	 */
	default void removed() {
	}

}
