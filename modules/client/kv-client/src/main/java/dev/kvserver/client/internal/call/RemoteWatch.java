package dev.kvserver.client.internal.call;

import dev.kvserver.api.KvStore;

/** A watch on a stream to another process, which can take further requests. */
public interface RemoteWatch extends KvStore.Watch {

	/**
	 * Asks for a response that has the server's revision, no events, and the watch ID -1.
	 * A server may ignore the request. Can be called by any thread after the first
	 * response, does not block, and has no effect once the watch has ended.
	 */
	void requestProgress();

}
