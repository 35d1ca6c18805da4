package dev.kvserver.server.internal.service.watch;

import java.util.List;

import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * A part of the history of a range. It lacks events if the store was compacted beyond
 * {@code from} while it was read.
 *
 * @param range the range
 * @param from the first revision
 * @param last the last revision that was read, inclusive
 * @param events the changes of the range, in order
 * @param bytes the size of the events
 */
record HistoryChunk(KeyRange range, long from, long last, List<WatchEvent> events, long bytes) {

	/** The events in and after a revision. */
	List<WatchEvent> since(long revision) {
		int first = 0;
		while (first < this.events.size() && this.events.get(first).revision() < revision) {
			first++;
		}
		return this.events.subList(first, this.events.size());
	}

}
