package dev.kvserver.api;

import java.time.Instant;

/**
 * The only source of time. Code that changes the state does not use it, but receives
 * times as arguments.
 */
public interface Clock {

	/**
	 * The current time, which is monotonic. It can only be compared with other times of
	 * the same clock.
	 * @return nanoseconds from an arbitrary origin
	 */
	long nanoTime();

	/**
	 * The time of day, which other machines can have set differently. Members of a
	 * cluster only compare it to warn about such a difference. Clients use it for the
	 * deadlines of values.
	 * @return the current time of this machine
	 */
	default Instant now() {
		return Instant.now();
	}

	/**
	 * Registers a listener for jumps of the time, which only occur in tests. Threads that
	 * sleep until a deadline need it to wake up after a jump. The system clock does not
	 * call listeners.
	 * @param listener called after each jump, on the thread that has changed the time;
	 * must not block
	 * @return removes the listener when it is run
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
