package dev.kvserver.server.internal.service.watch;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Briefly holds back the streams whose clients are creating many watchers far in the
 * past, so that these watchers can share their reads. etcd's client creates each watcher
 * only when the previous one is confirmed. Loop thread.
 */
final class ResumingStreams {

	private static final int MANY_WATCHERS = 8;

	/** More watchers than these cannot share a read. */
	private static final int ENOUGH_WATCHERS = 1_000;

	private static final int FAR_REVISIONS = 4_000;

	/** The time in which the next watcher is expected. */
	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

	/** The interval at which etcd serves watchers that are behind. */
	private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final Set<WatchStream> held = new LinkedHashSet<>();

	private final LongSupplier nanos;

	private long firstNanos;

	private long latestNanos;

	ResumingStreams(LongSupplier nanos) {
		this.nanos = nanos;
	}

	/** Notes a new watcher that has missed a number of revisions. */
	void created(WatchStream stream, long missedRevisions) {
		if (missedRevisions >= FAR_REVISIONS && stream.watchers().size() >= MANY_WATCHERS
				&& stream.behind().size() < ENOUGH_WATCHERS) {
			this.latestNanos = this.nanos.getAsLong();
			this.firstNanos = this.held.isEmpty() ? this.latestNanos : this.firstNanos;
			this.held.add(stream);
		}
	}

	boolean contains(WatchStream stream) {
		return this.held.contains(stream);
	}

	/** Removes and returns all streams if their time has come. */
	List<WatchStream> release() {
		if (remainingNanos() > 0) {
			return List.of();
		}
		List<WatchStream> due = List.copyOf(this.held);
		this.held.clear();
		return due;
	}

	/** The time until the release, or {@link Long#MAX_VALUE} without a stream. */
	long remainingNanos() {
		if (this.held.isEmpty()) {
			return Long.MAX_VALUE;
		}
		long now = this.nanos.getAsLong();
		return Math.min(this.latestNanos + PAUSE_NANOS - now, this.firstNanos + MAX_NANOS - now);
	}

}
