package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the longest call, and reports the first one that stalls. Thread-safe. */
final class CallTimes {

	private static final Logger LOGGER = LoggerFactory.getLogger(CallTimes.class);

	private static final int STALL_SECONDS = 5;

	private final Runnable onStall;

	private final AtomicBoolean stalled = new AtomicBoolean();

	/* Guarded by this. */
	private Duration longest = Duration.ZERO;

	private String longestCall = "none";

	/** The callback runs on a thread of its own, while the call still waits. */
	CallTimes(Runnable onStall) {
		this.onStall = onStall;
	}

	/** Returns what to run when the call has ended. */
	Runnable begin(String call) {
		long beginNanos = System.nanoTime();
		CompletableFuture<Boolean> late = new CompletableFuture<>();
		var unused = late.completeOnTimeout(true, STALL_SECONDS, TimeUnit.SECONDS).thenAccept((isLate) -> {
			if (isLate && !this.stalled.getAndSet(true)) {
				LOGGER.warn("No response for {} s to {}", STALL_SECONDS, call);
				Thread.startVirtualThread(this.onStall);
			}
		});
		return () -> {
			late.complete(false);
			record(call, Duration.ofNanos(System.nanoTime() - beginNanos));
		};
	}

	private synchronized void record(String call, Duration time) {
		if (time.compareTo(this.longest) > 0) {
			this.longest = time;
			this.longestCall = call;
		}
	}

	synchronized String longest() {
		return this.longestCall + ", with " + this.longest.toMillis() + " ms";
	}

}
