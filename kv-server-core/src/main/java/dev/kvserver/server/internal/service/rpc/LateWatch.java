package dev.kvserver.server.internal.service.rpc;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;

/**
 * A watch that can be used before the store has opened it, since a listener can be called
 * before {@link KvStore#watch} returns. Thread-safe.
 */
public class LateWatch implements KvStore.Watch {

	private volatile KvStore.@Nullable Watch opened;

	private volatile boolean closed;

	/** Assigns the watch that the store has opened. */
	public void opened(KvStore.Watch watch) {
		this.opened = watch;
		if (this.closed) {
			watch.close();
		}
		else {
			// The listener may have become ready before the field was set.
			watch.ready();
		}
	}

	public boolean isClosed() {
		return this.closed;
	}

	@Override
	public void ready() {
		KvStore.Watch watch = this.opened;
		if (watch != null) {
			watch.ready();
		}
	}

	/** Closes the watch. If it is not assigned yet, it is closed after the assignment. */
	@Override
	public void close() {
		this.closed = true;
		KvStore.Watch watch = this.opened;
		if (watch != null) {
			watch.close();
		}
	}

}
