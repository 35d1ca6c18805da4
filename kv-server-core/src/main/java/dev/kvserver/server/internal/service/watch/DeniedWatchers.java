package dev.kvserver.server.internal.service.watch;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds the watchers whose users may no longer read their ranges. Loop thread.
 */
final class DeniedWatchers {

	/**
	 * A change of roles takes several requests, between which a permission can be
	 * missing.
	 */
	static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

	private final AtomicBoolean changed = new AtomicBoolean();

	/** When each watcher ends, in nanoseconds of the clock, the earliest first. */
	private final Map<Watcher, Long> deadlines = new LinkedHashMap<>();

	private final Consumer<Watcher> onDenied;

	/**
	 * Creates the check.
	 * @param onDenied receives each watcher whose grace period is over
	 */
	DeniedWatchers(Consumer<Watcher> onDenied) {
		this.onDenied = onDenied;
	}

	/** Signals a change of users or roles. Any thread. */
	void permissionsChanged() {
		this.changed.set(true);
	}

	/** Checks all watchers after a change, and again after their grace period. */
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
