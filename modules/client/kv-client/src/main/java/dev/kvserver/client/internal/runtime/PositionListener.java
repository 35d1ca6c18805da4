package dev.kvserver.client.internal.runtime;

import java.util.List;

import dev.kvserver.client.watch.KvEvent;

/**
 * A listener that keeps track of its <em>position</em>, which is the next revision to
 * handle, so that another watch can continue there. {@link #onEvents} and {@link #onPart}
 * only receive changes, in the order of their revisions.
 */
public interface PositionListener extends RevisionPartListener {

	/**
	 * Called instead of {@link #onEvents} with existing keys, at the start or after a
	 * gap. Their revisions say nothing about the position.
	 */
	void onValues(List<KvEvent> values);

	/**
	 * Called when everything before a revision has been delivered, and no change shows
	 * that: after the last value, and after a progress notification.
	 */
	void onPosition(long position);

}
