package dev.kvserver.server.internal.shared.failure;

import java.util.concurrent.CancellationException;

/**
 * Ends the waits of a start when the JVM shuts down. Spring Boot's shutdown hook blocks
 * until the application has started, so a start that waits would ignore Ctrl+C and
 * SIGTERM. Each such wait therefore calls this class between its attempts.
 * <p>
 * A hook that interrupts the starting thread would not do: an interrupt also closes the
 * file that the thread is using, and it does not end every wait. Thread-safe.
 */
public final class JvmShutdown {

	private JvmShutdown() {
	}

	/** Returns whether the JVM has begun to run its shutdown hooks. */
	public static boolean hasBegun() {
		try {
			// This removes nothing, since a hook only runs during the shutdown.
			Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
			return false;
		}
		catch (IllegalStateException shuttingDown) {
			return true;
		}
	}

	/**
	 * Fails the start if the JVM is shutting down.
	 * @throws CancellationException if it is
	 */
	public static void checkStart() {
		if (hasBegun()) {
			throw new CancellationException("The start was cancelled, since the JVM is shutting down");
		}
	}

}
