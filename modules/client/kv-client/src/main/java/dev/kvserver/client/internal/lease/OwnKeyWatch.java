package dev.kvserver.client.internal.lease;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports what the server has under a key that the client has written and relies on. A
 * successful lease renewal does not prove that the key still exists: anybody can delete
 * or overwrite the key, and the server can be restored from a snapshot.
 * <p>
 * The watch starts after a short delay, so a key that is only needed briefly, as for most
 * locks, costs no request. Thread-safe.
 */
public final class OwnKeyWatch {

	public static final Duration DELAY = Duration.ofMillis(100);

	private static final Logger logger = LoggerFactory.getLogger(OwnKeyWatch.class);

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final ByteString key;

	private final Consumer<@Nullable KvEntry> listener;

	/** Cancels the next start, or closes the watch. Guarded by this. */
	private Runnable stop = () -> {
	};

	/** Guarded by this. */
	private boolean closed;

	/**
	 * Creates a watch, which does not start yet.
	 * @param watcher opens the watches
	 * @param scheduler the time and the threads of the client
	 * @param key the key
	 * @param listener receives the current entry and each later one, {@code null} if the
	 * key does not exist; on a thread of the client's listeners
	 */
	public OwnKeyWatch(StoreWatcher watcher, ClientScheduler scheduler, ByteString key,
			Consumer<@Nullable KvEntry> listener) {
		this.watcher = watcher;
		this.scheduler = scheduler;
		this.key = key;
		this.listener = listener;
	}

	/** Starts the watch, unless it is closed. Called once, after the key was written. */
	public void start() {
		openIn(DELAY);
	}

	private synchronized void openIn(Duration delay) {
		if (!this.closed) {
			this.stop = this.scheduler.timer().schedule(this::open, delay);
		}
	}

	/** The watch is opened without the lock, since it may call the listener at once. */
	private void open() {
		Changes changes = new Changes();
		KvWatch watch;
		try {
			watch = this.watcher.watch(KvWatchRequest.range(this.key, ByteString.EMPTY).initialValues(), changes);
		}
		catch (IllegalStateException ex) {
			logger.debug("{} is not watched, since the client is closed", Text.quote(this.key), ex);
			return;
		}
		if (!keep(watch)) {
			watch.close();
		}
		Futures.onDone(watch.started(), (revision, failure) -> {
			if (revision != null && !changes.received) {
				this.scheduler.listeners().execute(() -> this.listener.accept(null));
			}
		});
	}

	/** Returns whether the watch is still needed. */
	private synchronized boolean keep(KvWatch watch) {
		if (watch.isRunning()) {
			this.stop = watch::close;
		}
		return !this.closed;
	}

	/** Ends the watch. The listener may still be called. */
	public void close() {
		Runnable action;
		synchronized (this) {
			this.closed = true;
			action = this.stop;
		}
		action.run();
	}

	private final class Changes implements KvWatchListener {

		/**
		 * Whether an event has arrived. There is no event for a key that does not exist
		 * when the watch starts.
		 */
		private volatile boolean received;

		@Override
		public void onEvents(List<KvEvent> events) {
			this.received = true;
			events.forEach((event) -> OwnKeyWatch.this.listener.accept(event.isDelete() ? null : event.entry()));
		}

		/** Retries even permanent errors, since an administrator may resolve them. */
		@Override
		public void onFailed(RuntimeException cause) {
			logger.debug("The server rejects the watch of {}", Text.quote(OwnKeyWatch.this.key), cause);
			openIn(OwnKeyWatch.this.scheduler.maxBackoff());
		}

	}

}
