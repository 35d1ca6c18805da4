package dev.kvserver.server.internal.engine.supervision;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import dev.kvserver.api.internal.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a server is live: up, or not down for too long. It stays live while it only
 * waits for free space on its disk, since reads still work and a restart would not help.
 * The time is measured independently of the supervisor's thread, which can be blocked by
 * a disk. Thread-safe.
 */
public final class Liveness {

	private static final Logger logger = LoggerFactory.getLogger(Liveness.class);

	private final Duration recoveryTimeout;

	private final BooleanSupplier waitingForSpace;

	private final List<Consumer<Boolean>> listeners = new CopyOnWriteArrayList<>();

	/** Incremented by each change between up and down; odd while down. */
	private int changes;

	private volatile boolean live = true;

	/**
	 * Creates the liveness of a server that is up.
	 * @param recoveryTimeout how long the server can be down and still be live, can be 0
	 * @param waitingForSpace whether the server only waits for free space on the disk;
	 * called by any thread
	 */
	Liveness(Duration recoveryTimeout, BooleanSupplier waitingForSpace) {
		this.recoveryTimeout = recoveryTimeout;
		this.waitingForSpace = waitingForSpace;
	}

	public boolean isLive() {
		return this.live;
	}

	public synchronized boolean isUp() {
		return this.changes % 2 == 0;
	}

	/** Adds a listener for changes. Returns a function that removes it. */
	public Runnable onChange(Consumer<Boolean> listener) {
		this.listeners.add(listener);
		return () -> this.listeners.remove(listener);
	}

	synchronized void down() {
		if (!isUp()) {
			return;
		}
		this.changes++;
		if (this.recoveryTimeout.isZero()) {
			change(false);
		}
		else {
			checkLater(this.changes);
		}
	}

	private void checkLater(int outage) {
		CompletableFuture.delayedExecutor(this.recoveryTimeout.toNanos(), TimeUnit.NANOSECONDS, DaemonThreads.ASYNC)
			.execute(() -> check(outage));
	}

	synchronized void check(int outage) {
		if (this.changes != outage) {
			return;
		}
		if (this.waitingForSpace.getAsBoolean()) {
			checkLater(outage);
			return;
		}
		logger.error("The KV server has been down for {}. The application should be restarted", this.recoveryTimeout);
		change(false);
	}

	synchronized void up() {
		if (!isUp()) {
			this.changes++;
			if (!this.live) {
				change(true);
			}
		}
	}

	/** Cancels the pending check, so that a closed server is not reported as down. */
	synchronized void close() {
		this.changes += 2;
	}

	private void change(boolean now) {
		this.live = now;
		this.listeners.forEach((listener) -> listener.accept(now));
	}

}
