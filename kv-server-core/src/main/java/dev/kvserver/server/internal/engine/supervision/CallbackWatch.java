package dev.kvserver.server.internal.engine.supervision;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

import com.google.common.util.concurrent.MoreExecutors;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.service.rpc.LateWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch whose listener is called on callback threads instead of the watch loop's
 * thread, one call at a time. If the listener is slow, only a few responses are buffered
 * here, and the watcher falls behind as a slow client's watcher does.
 */
final class CallbackWatch implements Watch, WatchListener {

	private static final Logger logger = LoggerFactory.getLogger(CallbackWatch.class);

	private static final int MAX_WAITING_BYTES = 64 << 10;

	private final WatchListener listener;

	private final Executor serial;

	private final Queue<WatchResponse> waiting = new ConcurrentLinkedQueue<>();

	private final AtomicLong waitingBytes = new AtomicLong();

	private final LateWatch source = new LateWatch();

	CallbackWatch(WatchListener listener, Executor callbacks) {
		this.listener = listener;
		this.serial = MoreExecutors.newSequentialExecutor(callbacks);
	}

	void open(KvStore store, WatchCreateRequest request) {
		this.source.opened(store.watch(request, this));
	}

	@Override
	public void onResponse(WatchResponse response) {
		this.waitingBytes.addAndGet(response.getSerializedSize());
		this.waiting.add(response);
		ready();
	}

	@Override
	public boolean isReady() {
		return this.waitingBytes.get() < MAX_WAITING_BYTES;
	}

	@Override
	public void onEnded(RuntimeException cause) {
		call(() -> {
			deliver(true);
			if (!this.source.isClosed()) {
				close();
				this.listener.onEnded(cause);
			}
		});
	}

	@Override
	public void ready() {
		call(() -> deliver(false));
	}

	private void call(Runnable callback) {
		this.serial.execute(() -> {
			try {
				callback.run();
			}
			catch (Throwable ex) {
				logger.error("A watch listener has thrown an exception. Its watch is closed", ex);
				close();
			}
		});
	}

	/** The listener learns that the watch was created, even if it is not ready. */
	private void deliver(boolean all) {
		for (WatchResponse next = this.waiting.peek(); next != null && !this.source.isClosed()
				&& (all || next.getCreated() || this.listener.isReady()); next = this.waiting.peek()) {
			this.waiting.remove();
			boolean full = this.waitingBytes.getAndAdd(-next.getSerializedSize()) >= MAX_WAITING_BYTES;
			if (full && isReady()) {
				this.source.ready();
			}
			this.listener.onResponse(next);
		}
	}

	@Override
	public void close() {
		this.source.close();
	}

}
