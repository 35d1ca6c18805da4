package dev.kvserver.client.internal.read;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.PositionListener;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;

/**
 * Opens watches that resume after a lost connection, and end with their client.
 * Thread-safe; no method blocks. A closed client throws an {@link IllegalStateException}.
 */
public final class StoreWatcher {

	private final StoreReader reader;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final ClientTracing tracing;

	private final Set<ResumingWatch> watches;

	private StoreWatcher(StoreReader reader, ClientScheduler scheduler, ClientLifecycle lifecycle,
			ClientTracing tracing, Set<ResumingWatch> watches) {
		this.reader = reader;
		this.scheduler = scheduler;
		this.lifecycle = lifecycle;
		this.tracing = tracing;
		this.watches = watches;
	}

	public StoreWatcher(StoreReader reader, ClientScheduler scheduler, ClientLifecycle lifecycle,
			ClientTracing tracing) {
		this(reader.background(), scheduler, lifecycle, tracing, ConcurrentHashMap.newKeySet());
	}

	/** Opens a watch. */
	public StoreWatch watch(KvWatchRequest request, KvWatchListener listener) {
		return watch(request, UnusedValues.NONE, listener);
	}

	/**
	 * Opens a watch for a listener that does not use some values, which may then be
	 * empty.
	 */
	public StoreWatch watch(KvWatchRequest request, UnusedValues unused, KvWatchListener listener) {
		return open(request, unused, listener, false);
	}

	/**
	 * Watches a prefix with its initial values, for a listener that keeps them. The watch
	 * fails when they exceed the {@code HeapLimit}.
	 */
	public KvWatch copy(String prefix, KvWatchListener listener) {
		return open(KvWatchRequest.prefix(prefix).initialValues(), UnusedValues.NONE, listener, true);
	}

	/**
	 * Opens a watch as if it had begun at a position, so its initial values are those
	 * just before that revision. If the store no longer has them, or the changes since
	 * then, the watch begins with a gap. The listener has no spans.
	 * @param position the first revision to deliver, which replaces that of the request;
	 * 0 if it is not known, which is a gap
	 */
	public StoreWatch resume(KvWatchRequest request, long position, PositionListener listener) {
		ResumingWatch watch = new ResumingWatch(this.reader, this.scheduler, request, UnusedValues.NONE, listener,
				false, this::remove);
		watch.seek(position);
		return open(watch);
	}

	private StoreWatch open(KvWatchRequest request, UnusedValues unused, KvWatchListener listener, boolean copied) {
		return open(new ResumingWatch(this.reader, this.scheduler, request, unused, this.tracing.traced(listener),
				copied, this::remove));
	}

	private StoreWatch open(ResumingWatch watch) {
		this.scheduler.checkOpen();
		this.watches.add(watch);
		this.lifecycle.recoverables().add(watch);
		watch.open();
		if (this.scheduler.isClosed()) {
			watch.close();
		}
		return watch;
	}

	private void remove(ResumingWatch watch) {
		this.watches.remove(watch);
		this.lifecycle.recoverables().remove(watch);
	}

	/** Returns a watcher whose listeners have no spans. */
	public StoreWatcher background() {
		return new StoreWatcher(this.reader, this.scheduler, this.lifecycle, this.tracing.background(), this.watches);
	}

	/** Ends all watches. */
	public void close() {
		this.watches.forEach(ResumingWatch::close);
	}

}
