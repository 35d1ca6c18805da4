package dev.kvserver.client.internal.runtime;

import java.util.List;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;

/**
 * A listener that accepts partial revisions, and has to know where they end. Only for
 * watches of {@code StoreWatcher.background()}, which calls a listener directly.
 */
public interface RevisionPartListener extends KvWatchListener {

	/**
	 * Called instead of {@link #onEvents} with events of a revision that may be
	 * incomplete. Any remaining events of that revision come first in the next call of
	 * either method.
	 */
	void onPart(List<KvEvent> events);

	@Override
	default boolean acceptsPartialRevisions() {
		return true;
	}

}
