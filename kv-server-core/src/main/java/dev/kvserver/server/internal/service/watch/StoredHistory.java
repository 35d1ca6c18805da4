package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * Reads revisions from the store when {@link EventHistory} does not have them. They are
 * read in bounded chunks of whole revisions. The last chunk is cached, so that watchers
 * with the same start revision share one read, even if they are on different streams.
 */
final class StoredHistory {

	private final int maxRevisions;

	private final int maxBytes;

	private @Nullable Chunk kept;

	StoredHistory(int maxRevisions, int maxBytes) {
		this.maxRevisions = maxRevisions;
		this.maxBytes = maxBytes;
	}

	/**
	 * Reads changes in order. Blocks on the disk.
	 * @param view the latest view; its compact revision is not above {@code from}
	 * @param from the first revision
	 * @param last the last revision that may be read, at least {@code from}
	 */
	Chunk read(StoreView view, long from, long last) {
		Chunk kept = this.kept;
		if (kept != null && kept.from() <= from && from <= kept.last() && view.compactRevision() <= kept.from()) {
			return kept;
		}
		Reader reader = new Reader(view);
		view.history(new Revision(from, 0), last, reader);
		Chunk chunk = reader.chunk(from, last);
		this.kept = chunk;
		return chunk;
	}

	/** Drops the last chunk. */
	void clear() {
		this.kept = null;
	}

	/**
	 * A part of the history.
	 *
	 * @param from the first revision
	 * @param last the last revision that was read, inclusive
	 * @param revisions the revisions with changes, in order
	 */
	record Chunk(long from, long last, List<RevisionEvents> revisions) {
	}

	/** Groups changes by revision until a limit is reached. */
	private final class Reader implements StoreView.ChangeConsumer {

		private final List<RevisionEvents> revisions = new ArrayList<>();

		private List<WatchEvent> events = new ArrayList<>();

		private long bytes;

		/** The first revision that was not read, 0 for none. */
		private long stoppedAt;

		private final StoreView view;

		Reader(StoreView view) {
			this.view = view;
		}

		@Override
		public boolean accept(Revision at, boolean delete, KeyValue stored) {
			long main = at.main();
			if (!this.events.isEmpty() && this.events.get(0).revision() != main) {
				endRevision();
				if (this.revisions.size() >= StoredHistory.this.maxRevisions
						|| this.bytes >= StoredHistory.this.maxBytes) {
					this.stoppedAt = main;
					return false;
				}
			}
			WatchEvent event = (delete && this.bytes >= StoredHistory.this.maxBytes)
					? WatchEvent.excessDeletion(main, stored, this.view) : WatchEvent.stored(main, delete, stored);
			this.bytes += event.sizeBytes();
			this.events.add(event);
			return true;
		}

		private void endRevision() {
			this.revisions.add(new RevisionEvents(this.events.get(0).revision(), this.events));
			this.events = new ArrayList<>(1);
		}

		Chunk chunk(long from, long last) {
			if (!this.events.isEmpty()) {
				endRevision();
			}
			return new Chunk(from, (this.stoppedAt > 0) ? this.stoppedAt - 1 : last, this.revisions);
		}

	}

}
