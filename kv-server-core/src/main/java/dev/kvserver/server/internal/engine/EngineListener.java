package dev.kvserver.server.internal.engine;

/**
 * A component that uses a server's current engine, and is notified when that engine is
 * replaced. Called under the server's lock.
 */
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
