package dev.kvserver.server.internal.service.watch;

import java.util.SplittableRandom;
import java.util.TreeSet;

import dev.kvserver.proto.etcdserverpb.WatchResponse;

/**
 * Sends progress notifications to idle watchers that requested them, once per interval.
 * Each stream has its own jitter, up to a tenth of the interval, so that clients that
 * connected at the same time are not notified at the same time. Loop thread.
 */
final class ProgressNotifier {

	/** Ordered by deadline, then by number. */
	private final TreeSet<WatchStream> streams = new TreeSet<>(ProgressNotifier::compare);

	private final long intervalNanos;

	private final SplittableRandom random;

	ProgressNotifier(long intervalNanos, long seed) {
		this.intervalNanos = intervalNanos;
		this.random = new SplittableRandom(seed);
	}

	/** Adds a stream, unless it was added before. */
	void add(WatchStream stream, long now) {
		if (stream.progressInterval() == 0) {
			long interval = this.intervalNanos + this.random.nextLong(this.intervalNanos / 10);
			stream.setProgress(interval, now + interval);
			this.streams.add(stream);
		}
	}

	void remove(WatchStream stream) {
		if (stream.progressInterval() != 0) {
			this.streams.remove(stream);
		}
	}

	/**
	 * Notifies the watchers of streams that are due; returns the number of these streams.
	 */
	int run(long now, long position, Outbox outbox, ResponseWriter writer) {
		int due = 0;
		while (!this.streams.isEmpty() && this.streams.first().progressDeadline() - now <= 0) {
			WatchStream stream = this.streams.first();
			this.streams.remove(stream);
			stream.setProgress(stream.progressInterval(), now + stream.progressInterval());
			this.streams.add(stream);
			tick(stream, position, outbox, writer);
			due++;
		}
		return due;
	}

	private static void tick(WatchStream stream, long position, Outbox outbox, ResponseWriter writer) {
		for (Watcher watcher : stream.watchers()) {
			if (!watcher.wantsProgress()) {
				continue;
			}
			boolean idle = watcher.takeIdle();
			boolean synced = idle && watcher.isSynced() && watcher.startRevision() <= position;
			if (synced && outbox.isOpen(stream)) {
				writer.control(stream,
						WatchResponse.newBuilder().setHeader(writer.header(position)).setWatchId(watcher.id()).build());
			}
		}
	}

	/** The time until the next stream is due. */
	long idleNanos(long now) {
		return this.streams.isEmpty() ? Long.MAX_VALUE : Math.max(1, this.streams.first().progressDeadline() - now);
	}

	boolean isEmpty() {
		return this.streams.isEmpty();
	}

	/** Compares deadlines by their difference, since clock values may overflow. */
	private static int compare(WatchStream a, WatchStream b) {
		int order = Long.signum(a.progressDeadline() - b.progressDeadline());
		return (order != 0) ? order : Long.compare(a.number(), b.number());
	}

}
