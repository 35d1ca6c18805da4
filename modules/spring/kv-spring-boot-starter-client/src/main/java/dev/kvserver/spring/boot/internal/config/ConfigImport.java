package dev.kvserver.spring.boot.internal.config;

import java.util.List;

/**
 * The import of configuration, as the Actuator, the console and the support for tests see
 * it. There is such a bean if the application has {@code kv-spring-config}. Thread-safe.
 */
public interface ConfigImport {

	/** Returns the prefix of the imported keys, without the namespace of the client. */
	String prefix();

	/** Returns the format of the imported keys, such as {@code key-value}. */
	String format();

	/**
	 * The configuration in the store that the application does not use. Does not block.
	 * @return the refused keys and properties, empty without an import
	 */
	List<KvConfigRefusal> refusals();

	/**
	 * Gives the environment the values that the store has now, even if the application
	 * fails to use them, and waits until the application was refreshed. Does nothing
	 * unless changes are watched. Must not be called by a listener of changes.
	 */
	void reset();

}
