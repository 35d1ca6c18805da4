package dev.kvserver.spring.boot.internal.listener;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.lease.KvOwnership;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * The position of a listener during one leadership. It decides when the position is
 * saved, and measures how far it is behind. Only one request is under way at a time, so
 * the saves keep their order. Thread-safe; no method blocks.
 */
final class PositionTracker {

	private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

	/** An idle listener only has to stay ahead of the compactions. */
	private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

	private static final Log logger = LogFactory.getLog(PositionTracker.class);

	private final StoredPosition stored;

	private final KvOwnership leadership;

	private final KvTimer timer;

	private long position;

	private long saved;

	/** The store's revision at the last request during a call. */
	private long storeRevision;

	private boolean inCall;

	/** Whether the last request has failed. */
	private boolean failing;

	private boolean closed;

	private @Nullable Update scheduled;

	/** Completes normally after the last request. */
	private CompletableFuture<?> requests = CompletableFuture.completedFuture(null);

	PositionTracker(StoredPosition stored, long position, KvOwnership leadership, KvTimer timer) {
		this.stored = stored;
		this.position = position;
		this.saved = position;
		this.leadership = leadership;
		this.timer = timer;
	}

	synchronized long position() {
		return this.position;
	}

	/** The revisions from the one that is being handled to the store's current one. */
	synchronized long lag() {
		if (!this.inCall) {
			return 0;
		}
		return (this.position == StoredPosition.UNKNOWN) ? 1 : Math.max(1, this.storeRevision - this.position + 1);
	}

	synchronized void callBegins() {
		this.inCall = true;
		updateWithin(BUSY_INTERVAL);
	}

	synchronized void callEnded() {
		this.inCall = false;
	}

	/** Advances past changes or a gap, which a successor should not receive again. */
	synchronized void handledBefore(long revision) {
		advance(revision, BUSY_INTERVAL);
	}

	/** Advances past revisions that have nothing for the listener. */
	synchronized void idleBefore(long revision) {
		advance(revision, IDLE_INTERVAL);
	}

	/** Advances past a revision that only wrote a position, which is worth no save. */
	synchronized void skip(long revision) {
		idleBefore(revision);
		this.position = Math.max(this.position, revision + 1);
	}

	private void advance(long revision, Duration interval) {
		if (revision > this.position) {
			this.position = revision;
			updateWithin(interval);
		}
	}

	private void updateWithin(Duration interval) {
		Update before = this.scheduled;
		if (!this.closed && (before == null || before.interval().compareTo(interval) > 0)) {
			cancelUpdate();
			this.scheduled = new Update(interval, this.timer.schedule(this::update, interval));
		}
	}

	private void cancelUpdate() {
		if (this.scheduled != null) {
			this.scheduled.cancel().run();
			this.scheduled = null;
		}
	}

	private synchronized void update() {
		cancelUpdate();
		if (!this.requests.isDone()) {
			updateWithin(BUSY_INTERVAL);
		}
		else if (!this.closed) {
			this.requests = CompletableFuture.allOf(save(), measure());
		}
	}

	private synchronized CompletableFuture<?> save() {
		if (this.position <= this.saved || !this.leadership.isHeld()) {
			return CompletableFuture.completedFuture(null);
		}
		return this.stored.write(this.position, this.leadership).thenAccept(this::saved).exceptionally((failure) -> {
			notSaved(Futures.unwrap(failure));
			return null;
		});
	}

	private synchronized void saved(long written) {
		this.saved = written;
		this.position = Math.max(this.position, written);
		this.failing = false;
	}

	private synchronized void notSaved(RuntimeException cause) {
		String message = "The position " + this.stored.name() + " cannot be saved, so the next leader may "
				+ "receive changes again: " + cause;
		if (this.failing || (CallFailures.isTransient(cause) && !this.closed)) {
			logger.debug(message);
		}
		else {
			logger.warn(message);
		}
		this.failing = true;
		updateWithin(BUSY_INTERVAL);
	}

	/** The watch cannot tell the lag, since later events wait on the server. */
	private CompletableFuture<?> measure() {
		if (!this.inCall) {
			return CompletableFuture.completedFuture(null);
		}
		return this.stored.readRevision().handle((revision, _) -> {
			measured((revision != null) ? revision : 0);
			return null;
		});
	}

	private synchronized void measured(long revision) {
		this.storeRevision = Math.max(this.storeRevision, revision);
		updateWithin(BUSY_INTERVAL);
	}

	/**
	 * Saves what the listener has handled without the usual delay, so that no write of
	 * this object surprises a test later.
	 * @return whether no request is under way
	 */
	synchronized boolean flush() {
		Update due = this.scheduled;
		if (due != null && due.interval().equals(BUSY_INTERVAL) && !this.inCall && !this.failing) {
			update();
		}
		return this.requests.isDone();
	}

	/** Saves the position a last time, if the leadership is still held. Never fails. */
	synchronized CompletableFuture<?> close() {
		if (!this.closed) {
			this.closed = true;
			cancelUpdate();
			this.requests = this.leadership.isHeld() ? this.requests.thenCompose((_) -> save())
					: CompletableFuture.completedFuture(null);
		}
		return this.requests;
	}

	private record Update(Duration interval, Runnable cancel) {
	}

}
