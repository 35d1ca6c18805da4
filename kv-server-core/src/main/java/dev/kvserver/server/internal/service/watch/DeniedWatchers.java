package dev.kvserver.server.internal.service.watch;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds the watchers whose user has lost the permission to read the watched range. Loop
 * thread.
 */
final class DeniedWatchers {

	/**
	 * How long a watcher may lack its permission. Changing roles takes several requests,
	 * and a permission can be missing temporarily between them.
	 */
	static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

	private final AtomicBoolean changed = new AtomicBoolean();

	/** The end of each watcher's grace period in clock nanoseconds, earliest first. */
	private final Map<Watcher, Long> deadlines = new LinkedHashMap<>();

	private final Consumer<Watcher> onDenied;

	/**
	 * Creates the check.
	 * @param onDenied receives each watcher whose grace period is over
	 */
	DeniedWatchers(Consumer<Watcher> onDenied) {
		this.onDenied = onDenied;
	}

	/** Signals that users or roles have changed. Any thread. */
	void permissionsChanged() {
		this.changed.set(true);
	}

	/**
	 * Checks all watchers after users or roles have changed. A watcher that lacks its
	 * permission is checked again when its grace period is over.
	 */
	void run(Collection<WatchStream> streams, long now) {
		if (this.changed.getAndSet(false)) {
			streams.forEach((stream) -> stream.watchers().forEach((watcher) -> check(watcher, now)));
		}
		while (idleNanos(now) <= 0) {
			Watcher watcher = this.deadlines.keySet().iterator().next();
			remove(watcher);
			if (lacksPermission(watcher)) {
				this.onDenied.accept(watcher);
			}
		}
	}

	private void check(Watcher watcher, long now) {
		if (lacksPermission(watcher)) {
			this.deadlines.putIfAbsent(watcher, now + GRACE_PERIOD.toNanos());
		}
		else {
			remove(watcher);
		}
	}

	private static boolean lacksPermission(Watcher watcher) {
		return !watcher.isEnded() && !watcher.stream().authorizer().stillAllows(watcher.range());
	}

	/** The time until the next grace period is over. */
	long idleNanos(long now) {
		return this.deadlines.isEmpty() ? Long.MAX_VALUE : this.deadlines.values().iterator().next() - now;
	}

	void remove(Watcher watcher) {
		this.deadlines.remove(watcher);
	}

}
