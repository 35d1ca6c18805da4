package dev.kvserver.client.internal.call;

import dev.kvserver.client.watch.KvWatchListener;

/** Wraps a listener to handle its events, and passes all other calls on unchanged. */
public abstract class ForwardingListener implements KvWatchListener {

	protected final KvWatchListener listener;

	protected ForwardingListener(KvWatchListener listener) {
		this.listener = listener;
	}

	@Override
	public boolean acceptsPartialRevisions() {
		return this.listener.acceptsPartialRevisions();
	}

	@Override
	public long onCompacted(long compactRevision) {
		return this.listener.onCompacted(compactRevision);
	}

	@Override
	public void onFailed(RuntimeException cause) {
		this.listener.onFailed(cause);
	}

}
