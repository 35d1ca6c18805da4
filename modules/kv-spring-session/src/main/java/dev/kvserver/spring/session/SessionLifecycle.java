package dev.kvserver.spring.session;

import java.time.Duration;

import dev.kvserver.client.watch.KvWatch;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes events and revokes overdue leases, from before the web server starts until
 * after it has stopped.
 */
final class SessionLifecycle implements SmartLifecycle {

	private final SessionStore store;

	private final SessionEvents events;

	/** {@code null} while this is stopped. */
	private @Nullable KvWatch watch;

	private Runnable cancelSweep = () -> {
	};

	SessionLifecycle(SessionStore store, ApplicationEventPublisher publisher) {
		this.store = store;
		this.events = new SessionEvents(store, publisher);
	}

	@Override
	public synchronized void start() {
		this.watch = this.events.watch();
		sweep(this.watch);
		this.store.budget().refresh();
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
