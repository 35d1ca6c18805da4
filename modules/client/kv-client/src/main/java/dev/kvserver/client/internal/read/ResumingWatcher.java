package dev.kvserver.client.internal.read;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;

/** The watches of a client, from their start to their end. */
public final class ResumingWatcher implements StoreWatcher {

	private final StoreReader reader;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final ClientTracing tracing;

	private final Set<ResumingWatch> watches;

	private ResumingWatcher(StoreReader reader, ClientScheduler scheduler, ClientLifecycle lifecycle,
			ClientTracing tracing, Set<ResumingWatch> watches) {
		this.reader = reader;
		this.scheduler = scheduler;
		this.lifecycle = lifecycle;
		this.tracing = tracing;
		this.watches = watches;
	}

	public ResumingWatcher(StoreReader reader, ClientScheduler scheduler, ClientLifecycle lifecycle,
			ClientTracing tracing) {
		this(reader.background(), scheduler, lifecycle, tracing, ConcurrentHashMap.newKeySet());
	}

	@Override
	public StoreWatch watch(KvWatchRequest request, UnusedValues unused, KvWatchListener listener) {
		return open(request, unused, listener, false);
	}

	@Override
	public KvWatch copy(String prefix, KvWatchListener listener) {
		return open(KvWatchRequest.prefix(prefix).initialValues(), UnusedValues.NONE, listener, true);
	}

	private StoreWatch open(KvWatchRequest request, UnusedValues unused, KvWatchListener listener, boolean copied) {
		this.scheduler.checkOpen();
		ResumingWatch watch = new ResumingWatch(this.reader, this.scheduler, request, unused,
				this.tracing.traced(listener), copied, this::remove);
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

	@Override
	public StoreWatcher background() {
		return new ResumingWatcher(this.reader, this.scheduler, this.lifecycle, this.tracing.background(),
				this.watches);
	}

	/** Ends all watches. */
	public void close() {
		this.watches.forEach(ResumingWatch::close);
	}

}
