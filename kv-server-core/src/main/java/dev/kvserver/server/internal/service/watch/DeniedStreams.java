package dev.kvserver.server.internal.service.watch;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends the streams whose users may no longer read the range of one of their watchers.
 * Their clients resume as after a lost connection, so each watcher is checked again, and
 * only those without permission are refused. Loop thread.
 */
final class DeniedStreams {

	/**
	 * A change of roles takes several requests, between which a permission can be
	 * missing.
	 */
	static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

	private final AtomicBoolean changed = new AtomicBoolean();

	/** When each stream ends, in nanoseconds of the clock, the earliest first. */
	private final Map<WatchStream, Long> deadlines = new LinkedHashMap<>();

	/** Signals a change of users or roles. Any thread. */
	void permissionsChanged() {
		this.changed.set(true);
	}

	/** Checks all streams after a change, and ends those whose grace period is over. */
	void run(Collection<WatchStream> streams, long now) {
		if (this.changed.getAndSet(false)) {
			for (WatchStream stream : streams) {
				if (isDenied(stream)) {
					this.deadlines.putIfAbsent(stream, now + GRACE_PERIOD.toNanos());
				}
				else {
					remove(stream);
				}
			}
		}
		while (idleNanos(now) <= 0) {
			WatchStream stream = this.deadlines.keySet().iterator().next();
			remove(stream);
			if (isDenied(stream)) {
				stream.sink().denied();
				stream.close();
			}
		}
	}

	private static boolean isDenied(WatchStream stream) {
		return stream.watchers()
			.stream()
			.anyMatch((watcher) -> !watcher.isEnded() && !stream.authorizer().stillAllows(watcher.range()));
	}

	/** The time until the next grace period is over. */
	long idleNanos(long now) {
		return this.deadlines.isEmpty() ? Long.MAX_VALUE : this.deadlines.values().iterator().next() - now;
	}

	void remove(WatchStream stream) {
		this.deadlines.remove(stream);
	}

}
