package dev.kvserver.client.internal.read;

import java.time.Duration;

import dev.kvserver.client.internal.call.KvTimer;
import org.jspecify.annotations.Nullable;

/**
 * Lets an idle watch ask for the server's revision once a minute, so that it can resume
 * after a compaction without delivering all keys again. Progress notifications are too
 * rare for that.
 * <p>
 * Unlike a notification, the answer must not advance the watch: etcd 3.4 sends it at
 * once, even if the watcher is behind, and the watch would drop the events that it has
 * overtaken. So it only counts if a later stream finds the history compacted, and any
 * event voids it. Thread-safe.
 */
final class IdleProgress {

	private static final Duration INTERVAL = Duration.ofMinutes(1);

	private final KvTimer timer;

	/** Asks on the current stream; {@code null} if there is none. */
	private @Nullable Runnable request;

	private @Nullable Runnable cancelCheck;

	private long idleSinceNanos;

	/** The revision in the latest answer, 0 if there is none or it is void. */
	private long answer;

	/**
	 * The answer as the current stream has found it. A stream's own answer does not
	 * count, since a compaction only ends a stream whose watcher is behind.
	 */
	private long earlierAnswer;

	IdleProgress(KvTimer timer) {
		this.timer = timer;
	}

	/**
	 * Begins to ask on a new stream.
	 * @param revision the revision of its server, which may have lost the one in an
	 * earlier answer
	 * @param streamRequest sends a request on that stream
	 */
	synchronized void begin(long revision, Runnable streamRequest) {
		if (revision < this.answer) {
			this.answer = 0;
		}
		this.earlierAnswer = this.answer;
		this.request = streamRequest;
		this.idleSinceNanos = this.timer.nanoTime();
		checkAfter(INTERVAL, streamRequest);
	}

	private synchronized void checkAfter(Duration delay, Runnable streamRequest) {
		if (streamRequest.equals(this.request)) {
			this.cancelCheck = this.timer.schedule(() -> check(streamRequest), delay);
		}
	}

	private void check(Runnable streamRequest) {
		Duration remaining = INTERVAL.minusNanos(idleNanos());
		if (remaining.isPositive()) {
			checkAfter(remaining, streamRequest);
		}
		else {
			streamRequest.run();
			checkAfter(INTERVAL, streamRequest);
		}
	}

	private synchronized long idleNanos() {
		return this.timer.nanoTime() - this.idleSinceNanos;
	}

	synchronized void answered(long revision) {
		this.answer = revision;
	}

	/** Voids the answers after an event or a gap, and begins the minute again. */
	synchronized void reset() {
		this.answer = 0;
		this.earlierAnswer = 0;
		this.idleSinceNanos = this.timer.nanoTime();
	}

	/** Whether an earlier stream was idle at least until just before a revision. */
	synchronized boolean hadNoEventsBefore(long revision) {
		return this.earlierAnswer > 0 && revision <= this.earlierAnswer + 1;
	}

	/** Stops asking when a stream has ended. */
	synchronized void stop() {
		this.request = null;
		if (this.cancelCheck != null) {
			this.cancelCheck.run();
			this.cancelCheck = null;
		}
	}

}
