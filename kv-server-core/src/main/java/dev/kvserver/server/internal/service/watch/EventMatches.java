package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * The positions of a range's events in a shared event list. A separate list for each
 * range would take too much memory if many ranges overlap in a large revision.
 */
final class EventMatches {

	private int first;

	/** Exclusive. */
	private int end;

	private int count;

	/** Adds the event at an index, which must be above all indexes added before. */
	void add(int index) {
		if (isEmpty()) {
			this.first = index;
		}
		this.end = index + 1;
		this.count++;
	}

	boolean isEmpty() {
		return this.count == 0;
	}

	/** Returns the events that were added. */
	List<WatchEvent> select(List<WatchEvent> events, KeyRange range) {
		if (this.count == this.end - this.first) {
			return events.subList(this.first, this.end);
		}
		List<WatchEvent> selected = new ArrayList<>(this.count);
		for (int i = this.first; i < this.end; i++) {
			if (range.contains(events.get(i).key())) {
				selected.add(events.get(i));
			}
		}
		return selected;
	}

	void clear() {
		this.first = 0;
		this.end = 0;
		this.count = 0;
	}

}
