package dev.kvserver.conformance.process;

import java.util.List;

/**
 * A server in its own process with its data in a directory, so that it can be killed and
 * restarted. Used by one thread.
 */
public interface ServerUnderTest extends AutoCloseable {

	/**
	 * Returns a description for messages.
	 * @return a name and, if known, a version
	 */
	String name();

	/** Returns the address for clients. */
	default String host() {
		return "127.0.0.1";
	}

	/**
	 * Returns the client port of the running process, which may change with each start.
	 * @return a port from 1 to 65535
	 */
	int port();

	/**
	 * Starts the process and blocks until it is ready.
	 * @throws AssertionError if it ends or is not ready in time; the message contains the
	 * end of its output
	 */
	void start();

	/** Blocks until clients are served, if {@link #start()} does not wait for that. */
	default void awaitListening() {
	}

	/**
	 * Kills the process (SIGKILL) and blocks until it has ended. The directory remains.
	 * Has no effect if the process is not running.
	 */
	void kill();

	/**
	 * Returns the last lines of output, with the oldest first.
	 * @return at most some hundred lines
	 */
	List<String> output();

	/** Kills the process and deletes its directory. */
	@Override
	void close();

}
