package dev.kvserver.server.internal.service.watch;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * All watchers of the same range. They have the same matching events, which are therefore
 * collected once for all of them.
 */
final class RangeWatchers {

	private @Nullable Watcher[] watchers = new Watcher[1];

	private int size;

	/** The matching events of the current revision. */
	private final EventMatches matches = new EventMatches();

	void add(Watcher watcher) {
		if (this.size == this.watchers.length) {
			this.watchers = Arrays.copyOf(this.watchers, 2 * this.size);
		}
		watcher.setPlace(this.size);
		this.watchers[this.size] = watcher;
		this.size++;
	}

	/** Removes a watcher. The last one moves to its place. */
	void remove(Watcher watcher) {
		int place = watcher.place();
		if (place >= this.size || this.watchers[place] != watcher) {
			throw new IllegalStateException("watcher: " + watcher.id() + " (expected: at " + place + ")");
		}
		this.size--;
		Watcher moved = get(this.size);
		moved.setPlace(place);
		this.watchers[place] = moved;
		this.watchers[this.size] = null;
	}

	int size() {
		return this.size;
	}

	Watcher get(int place) {
		Watcher watcher = this.watchers[place];
		if (watcher == null) {
			throw new IllegalStateException("place: " + place + " (expected: below " + this.size + ")");
		}
		return watcher;
	}

	EventMatches matches() {
		return this.matches;
	}

}
