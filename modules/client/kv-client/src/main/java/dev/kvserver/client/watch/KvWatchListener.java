package dev.kvserver.client.watch;

import java.util.List;

/**
 * Receives the events of a watch, in one call at a time and in the order of revisions, on
 * a thread of the client's listeners. A listener may block without delaying other
 * listeners; its further events wait on the server. Exceptions are logged, and the watch
 * continues.
 */
@FunctionalInterface
public interface KvWatchListener {

	/**
	 * Called with the changes of one or more revisions. They are complete unless the
	 * listener {@link #acceptsPartialRevisions()}.
	 * @param events the changes in order, at least one
	 */
	void onEvents(List<KvEvent> events);

	/**
	 * Whether the events of one revision, or the initial values, may be split over
	 * several calls of {@link #onEvents}. They are only split if they take several
	 * megabytes. A listener that accepts parts can receive {@link #onCompacted} after a
	 * part of a revision.
	 * <p>
	 * If the listener does not accept parts, all these events have to be in memory at
	 * once. The watch then fails if they take more than a quarter of the maximum heap.
	 * <p>
	 * With either choice, a reconnect neither loses nor repeats events.
	 * @return {@code false} by default
	 */
	default boolean acceptsPartialRevisions() {
		return false;
	}

	/**
	 * Called when the watch may have missed changes. That has one of two causes. Either
	 * the server has compacted the changes before they were delivered. Or the server has
	 * lost its data or was restored, and now has fewer revisions than before.
	 * <p>
	 * The watch continues when this method returns, so a listener can read the current
	 * values here. A watch with initial values reads them by itself after this call. It
	 * then delivers a deletion for each key that is gone, and a put for each existing
	 * key.
	 * @param compactRevision the first revision that can still be watched
	 * @return the first revision to deliver: the compact revision, or a later one if the
	 * listener has already read the changes before it
	 */
	default long onCompacted(long compactRevision) {
		return compactRevision;
	}

	/**
	 * Called when the watch has ended because the server rejects it, for example since
	 * the user may not read the keys, or because it would take more than a quarter of the
	 * maximum heap. The listener is not called again.
	 * @param cause the reason
	 */
	default void onFailed(RuntimeException cause) {
	}

}
