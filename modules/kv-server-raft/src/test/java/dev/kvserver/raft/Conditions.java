package dev.kvserver.raft;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for conditions that other threads fulfill. */
final class Conditions {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

	private Conditions() {
	}

	static void await(String what, BooleanSupplier condition) {
		long begin = System.nanoTime();
		while (!condition.getAsBoolean()) {
			if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
				throw new AssertionError("not within " + TIMEOUT + ": " + what);
			}
			LockSupport.parkNanos(LOOK_NANOS);
		}
	}

}
