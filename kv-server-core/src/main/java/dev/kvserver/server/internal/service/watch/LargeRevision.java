package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.store.mvcc.Revision;
import dev.kvserver.server.internal.store.mvcc.StoreView;

/**
 * The position of a watcher in a revision that is too large for one response. Each
 * fragment is read from the store when the stream is ready for it, so a slow client takes
 * no memory. The stream gets nothing else meanwhile, since etcd's client only joins
 * fragments that follow each other. Loop thread.
 */
final class LargeRevision {

	private final Watcher watcher;

	private final long headerRevision;

	/** The first change of the next fragment. */
	private Revision next;

	private boolean more;

	private long bytes;

	/** Begins at the cursor of a watcher that is behind. */
	LargeRevision(Watcher watcher, long headerRevision) {
		this.watcher = watcher;
		this.headerRevision = headerRevision;
		this.next = new Revision(watcher.cursor(), 0);
	}

	/**
	 * Reads the events of the next fragment. Blocks on the disk.
	 * @return at least one event, unless a compaction has removed them
	 */
	List<WatchEvent> read(StoreView view, long bytesMax) {
		List<WatchEvent> events = new ArrayList<>();
		this.more = false;
		this.bytes = 0;
		view.history(this.next, this.next.main(), (at, delete, stored) -> {
			WatchEvent event = WatchEvent.stored(at.main(), delete, stored);
			if (this.watcher.range().contains(event.key()) && this.watcher.accepts(event)) {
				this.next = at;
				this.bytes += event.encoded(this.watcher.wantsPrevious(), view).length;
				this.more = this.bytes > bytesMax && !events.isEmpty();
				if (!this.more) {
					events.add(event);
				}
			}
			return !this.more;
		});
		return events;
	}

	/** Whether another fragment follows the one that was read last. */
	boolean hasMore() {
		return this.more;
	}

	Watcher watcher() {
		return this.watcher;
	}

	long headerRevision() {
		return this.headerRevision;
	}

}
