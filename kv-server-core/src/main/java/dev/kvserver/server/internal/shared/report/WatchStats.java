package dev.kvserver.server.internal.shared.report;

import dev.kvserver.server.report.KvServerStatus;

/**
 * Statistics about watches.
 *
 * @param streams the number of open streams
 * @param watchers the number of watchers
 * @param slowWatchers the number of watchers that are behind
 * @param eventsSent the number of events sent since startup, counted for each watcher
 * @param gapRevisions the number of revisions since startup that were read from the store
 * because the watch thread was too far behind
 * @param position the last revision that was processed by the watch thread
 */
public record WatchStats(int streams, int watchers, int slowWatchers, long eventsSent, long gapRevisions,
		long position) implements KvServerStatus.Watches {

	/** The statistics at startup. */
	public static final WatchStats NONE = new WatchStats(0, 0, 0, 0, 0, 0);

}
