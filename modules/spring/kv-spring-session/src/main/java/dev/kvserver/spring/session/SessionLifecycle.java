package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.watch.KvWatch;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes events and deletes expired sessions, from before the web server starts until
 * after it has stopped. Events need the content of each deleted or expired session, so
 * their watch only starts once there is a listener.
 */
final class SessionLifecycle implements SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(SessionLifecycle.class);

	/**
	 * Sweeps are less frequent with a longer timeout, since there are then more access
	 * keys, and each sweep reads all of them.
	 */
	private static final int SWEEPS_PER_TIMEOUT = 30;

	private static final Duration MAX_SWEEP_PAUSE = Duration.ofHours(1);

	private final SessionStore store;

	private final SessionEvents events;

	private final SessionListeners listeners;

	private final SessionCounts counts;

	/** The watch that counts sessions; {@code null} while this is stopped. */
	private @Nullable KvWatch watch;

	/** The watch that publishes events; {@code null} while nobody listens. */
	private @Nullable KvWatch published;

	private Runnable cancelSweep = () -> {
	};

	SessionLifecycle(SessionStore store, ApplicationEventPublisher publisher) {
		this.store = store;
		this.events = new SessionEvents(store, publisher);
		this.listeners = new SessionListeners(publisher);
		this.counts = new SessionCounts(store);
		store.announceIf(this.listeners::existForNewSessions);
	}

	SessionCounts counts() {
		return this.counts;
	}

	@Override
	public void start() {
		KvWatch events;
		synchronized (this) {
			KvWatch run = this.counts.watch(this::publishFrom);
			this.watch = run;
			publishFrom(0);
			schedule(run);
			events = this.published;
		}
		this.store.budget().refresh();
		if (events != null) {
			// A listener would miss the first sessions. The watch logs its own failure.
			events.started()
				.exceptionally((failure) -> 0L)
				.completeOnTimeout(0L, this.store.scheduler().requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
				.join();
		}
	}

	/**
	 * Starts publishing events if there is a listener. Called again whenever keys are
	 * deleted, since a listener can be added at any time.
	 */
	private synchronized void publishFrom(long revision) {
		if (this.watch != null && this.published == null && this.listeners.exist()) {
			this.published = this.events.watch(revision);
		}
	}

	private void sweep(KvWatch run) {
		Futures.onDone(this.store.cleanup().sweep(), (count, failure) -> {
			if (failure != null) {
				logger.debug("Expired sessions were not deleted", failure);
			}
			schedule(run);
		});
	}

	private Duration sweepPause() {
		Duration timeout = this.store.settings().timeout();
		Duration pause = Duration.ofSeconds(Math.max(1, timeout.toSeconds() / SWEEPS_PER_TIMEOUT));
		return (timeout.isNegative() || pause.compareTo(MAX_SWEEP_PAUSE) > 0) ? MAX_SWEEP_PAUSE : pause;
	}

	private synchronized void schedule(KvWatch run) {
		if (this.watch == run) {
			this.cancelSweep = this.store.scheduler().timer().schedule(() -> sweep(run), sweepPause());
		}
	}

	@Override
	public void stop() {
		closeWatches();
		this.store.temporaryKeys()
			.flush()
			.completeOnTimeout(null, this.store.scheduler().requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
			.join();
	}

	private synchronized void closeWatches() {
		if (this.watch != null) {
			this.watch.close();
			this.watch = null;
			this.cancelSweep.run();
		}
		if (this.published != null) {
			this.published.close();
			this.published = null;
		}
	}

	@Override
	public synchronized boolean isRunning() {
		return this.watch != null;
	}

	@Override
	public int getPhase() {
		return 0;
	}

}
