package dev.kvserver.client.internal.read;

import java.time.Duration;

import dev.kvserver.client.watch.KvWatch;

/** A watch of a {@link StoreWatcher}. */
public interface StoreWatch extends KvWatch {

	/**
	 * Blocks until the watch has ended, or is certain to deliver each later change. It
	 * does not wait for the listener. A watch that has not begun by then cannot tell what
	 * it has missed, so it begins as it would continue after a compaction.
	 * @param timeout the longest wait; zero or negative for none
	 */
	void awaitBegin(Duration timeout);

}
