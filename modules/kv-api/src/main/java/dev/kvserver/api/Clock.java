package dev.kvserver.api;

import java.time.Instant;

/**
 * The only source of time. Code that changes the store's state does not read the clock.
 * It receives the time as an argument instead.
 */
public interface Clock {

	/**
	 * The current time, which is monotonic. It can only be compared with other readings
	 * from the same clock.
	 * @return nanoseconds from an arbitrary origin
	 */
	long nanoTime();

	/**
	 * The wall-clock time, which can differ between machines. Cluster members compare it
	 * only to warn about clock skew. Clients use it to determine when values expire.
	 * @return the current time of this machine
	 */
	default Instant now() {
		return Instant.now();
	}

	/**
	 * Registers a listener for time jumps, which only occur in tests. Threads that sleep
	 * until a deadline need a listener to wake them after a jump. The system clock does
	 * not call listeners.
	 * @param listener called after each jump, on the thread that has changed the time;
	 * must not block
	 * @return a callback that removes the listener
	 */
	default Runnable onMove(Runnable listener) {
		return () -> {
		};
	}

	/**
	 * The monotonic clock of the system.
	 * @return the clock
	 */
	static Clock system() {
		return System::nanoTime;
	}

}
