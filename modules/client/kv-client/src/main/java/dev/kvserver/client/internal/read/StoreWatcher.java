package dev.kvserver.client.internal.read;

import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;

/**
 * Opens watches that resume after a lost connection, and end with their client.
 * Thread-safe; no method blocks. A closed client throws an {@link IllegalStateException}.
 */
public interface StoreWatcher {

	/** Opens a watch. */
	default StoreWatch watch(KvWatchRequest request, KvWatchListener listener) {
		return watch(request, UnusedValues.NONE, listener);
	}

	/**
	 * Opens a watch for a listener that does not use some values, which may then be
	 * empty.
	 */
	StoreWatch watch(KvWatchRequest request, UnusedValues unused, KvWatchListener listener);

	/**
	 * Watches a prefix with its initial values, for a listener that keeps them. The watch
	 * fails when they exceed the {@code HeapLimit}.
	 */
	KvWatch copy(String prefix, KvWatchListener listener);

	/** Returns a watcher whose listeners have no spans. */
	StoreWatcher background();

}
