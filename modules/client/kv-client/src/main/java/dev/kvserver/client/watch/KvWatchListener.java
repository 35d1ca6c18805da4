package dev.kvserver.client.watch;

import java.util.List;

/**
 * Receives the events of a watch, one call at a time and in revision order, on one of the
 * client's listener threads. A listener may block without delaying other listeners. While
 * a listener blocks, further events for it are held back on the server. Exceptions are
 * logged, and the watch continues.
 */
@FunctionalInterface
public interface KvWatchListener {

	/**
	 * Called with the changes from one or more revisions. Each revision is complete
	 * unless {@link #acceptsPartialRevisions()} returns {@code true}.
	 * @param events the changes in order, at least one
	 */
	void onEvents(List<KvEvent> events);

	/**
	 * Whether the events of one revision, or the initial values, may be split over
	 * several calls to {@link #onEvents}. They are only split if their size reaches
	 * several megabytes. If the listener accepts partial revisions, {@link #onCompacted}
	 * can be called after only part of a revision has been delivered.
	 * <p>
	 * If the listener does not accept partial revisions, all events of a revision, or all
	 * initial values, have to be in memory at once. The watch then fails if they take
	 * more than a quarter of the maximum heap.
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
	 * The watch continues when this method returns. It first delivers a put for each
	 * existing key, without the previous value, so the listener receives some values
	 * twice. These puts come in the order of the keys, in parts of several megabytes.
	 * Missed deletions are not delivered, unless the watch includes initial values. Such
	 * a watch also delivers a deletion for each key that is gone.
	 * @param compactRevision the first revision that can still be watched
	 * @return the first revision to deliver: the compact revision, or a later revision if
	 * the listener has read the current values itself, and needs no puts for them
	 */
	default long onCompacted(long compactRevision) {
		return compactRevision;
	}

	/**
	 * Called when the watch has failed. Either the server has rejected the watch, for
	 * example because the user lacks read permission, or the watch would need more than a
	 * quarter of the maximum heap. The listener is not called again.
	 * @param cause the reason
	 */
	default void onFailed(RuntimeException cause) {
	}

}
