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
	 * Whether a revision or initial values of several megabytes may be delivered in
	 * several calls. Otherwise, all of their events are in memory at once, and the watch
	 * fails if they take more than a quarter of the maximum heap. In both cases, a
	 * reconnect neither loses nor repeats events. {@link #onCompacted} can follow a part
	 * of a revision.
	 * @return {@code false} by default
	 */
	default boolean acceptsPartialRevisions() {
		return false;
	}

	/**
	 * Called when changes may be missing. Either they were compacted before they were
	 * delivered, or the server has lost its data or was restored, and now has fewer
	 * revisions than before. The watch continues when this method returns, so a listener
	 * can read the current values in this method. A watch with initial values does that
	 * itself after this call, and delivers missing keys as deletions and existing ones as
	 * puts.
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
