package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Delivers a new revision to all synced watchers with matching events, as one response
 * per watcher. Watchers on a stream that is not ready fall behind. Loop thread; the hot
 * path of this package.
 */
final class EventDispatcher {

	private static final int SMALL_EVENT_BYTES = 1 << 10;

	private final WatchLoop loop;

	private final WatcherGroup group;

	private final Outbox outbox;

	private final ResponseWriter writer;

	/** The ranges with matching events in the current revision. */
	private final List<RangeWatchers> touched = new ArrayList<>();

	EventDispatcher(WatchLoop loop, WatcherGroup group, Outbox outbox, ResponseWriter writer) {
		this.loop = loop;
		this.group = group;
		this.outbox = outbox;
		this.writer = writer;
	}

	void deliver(RevisionEvents revision, StoreView view) {
		List<WatchEvent> events = revision.events();
		if (events.size() == 1) {
			WatchEvent event = events.get(0);
			this.group.match(event.key(), (watchers) -> deliver(watchers, event, view));
			return;
		}
		for (int i = 0; i < events.size(); i++) {
			int index = i;
			this.group.match(events.get(i).key(), (watchers) -> gather(watchers, index));
		}
		for (int i = 0; i < this.touched.size(); i++) {
			RangeWatchers watchers = this.touched.get(i);
			deliver(watchers, watchers.matches().select(events, watchers.get(0).range()), revision.revision(), view);
			watchers.matches().clear();
		}
		this.touched.clear();
	}

	private void deliver(RangeWatchers watchers, WatchEvent event, StoreView view) {
		for (int i = 0; i < watchers.size(); i++) {
			Watcher watcher = watchers.get(i);
			if (!watcher.takesLive(event)) {
				continue;
			}
			if (this.outbox.isOpen(watcher.stream())) {
				this.writer.event(watcher, event, event.revision(), view);
			}
			else if (event.sizeBytes() <= SMALL_EVENT_BYTES && !watcher.wantsPrevious()
					&& watcher.stream().large() == null && watcher.stream().sink().isDrained()) {
				this.writer.event(watcher, event, event.revision(), view);
				// Flush now: an open batch would accept responses of any size.
				this.outbox.send(watcher.stream());
			}
			else {
				this.loop.fallBehind(watcher, event.revision());
			}
		}
	}

	private void gather(RangeWatchers watchers, int index) {
		if (watchers.matches().isEmpty()) {
			this.touched.add(watchers);
		}
		watchers.matches().add(index);
	}

	private void deliver(RangeWatchers watchers, List<WatchEvent> events, long revision, StoreView view) {
		for (int i = 0; i < watchers.size(); i++) {
			Watcher watcher = watchers.get(i);
			if (!takesAny(watcher, events)) {
				continue;
			}
			if (!this.outbox.isOpen(watcher.stream())) {
				this.loop.fallBehind(watcher, revision);
			}
			else if (this.writer.countThatFits(watcher, events, revision, view) == 0) {
				this.loop.beginLarge(watcher, revision, view);
			}
			else {
				this.writer.events(watcher, events, revision, revision, view);
			}
		}
	}

	private static boolean takesAny(Watcher watcher, List<WatchEvent> events) {
		for (int i = 0; i < events.size(); i++) {
			if (watcher.takesLive(events.get(i))) {
				return true;
			}
		}
		return false;
	}

}
