package dev.kvserver.spring.session;

import java.time.Duration;

import dev.kvserver.client.watch.KvWatch;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes events and revokes overdue leases, from before the web server starts until
 * after it has stopped. Events need the content of each session that ends, so they are
 * only watched once there is a listener.
 */
final class SessionLifecycle implements SmartLifecycle {

	private final SessionStore store;

	private final SessionEvents events;

	private final SessionListeners listeners;

	private final SessionCounts counts;

	/** The watch of the counts; {@code null} while this is stopped. */
	private @Nullable KvWatch watch;

	/** The watch of the events; {@code null} while nobody listens. */
	private @Nullable KvWatch published;

	private Runnable cancelSweep = () -> {
	};

	SessionLifecycle(SessionStore store, ApplicationEventPublisher publisher) {
		this.store = store;
		this.events = new SessionEvents(store, publisher);
		this.listeners = new SessionListeners(publisher);
		this.counts = new SessionCounts(store);
	}

	SessionCounts counts() {
		return this.counts;
	}

	@Override
	public synchronized void start() {
		KvWatch run = this.counts.watch(this::publishFrom);
		this.watch = run;
		publishFrom(0);
		sweep(run);
		this.store.budget().refresh();
	}

	/** Also called for deletions, since a listener can be added at any time. */
	private synchronized void publishFrom(long revision) {
		if (this.watch != null && this.published == null && this.listeners.exist()) {
			this.published = this.events.watch(revision);
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // a sweep does not fail
	private void sweep(KvWatch run) {
		this.store.leases().sweep().thenAccept((pause) -> schedule(run, pause));
	}

	@SuppressWarnings("ReferenceEquality") // the watch identifies a run
	private synchronized void schedule(KvWatch run, Duration pause) {
		if (this.watch == run) {
			this.cancelSweep = this.store.client().timer().schedule(() -> sweep(run), pause);
		}
	}

	@Override
	public synchronized void stop() {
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
