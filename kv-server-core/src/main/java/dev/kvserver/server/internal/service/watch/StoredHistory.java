package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Reads the events of ranges in bounded chunks of whole revisions. Loop thread.
 * <p>
 * The store orders changes by revision, so scanning it for each watcher would cost
 * watchers times history. {@link IndexedHistory} reads only the changes that the index
 * names, but visits each changed key once for each chunk. If these keys are many compared
 * with the revisions, much of the history belongs to the range anyway, and a scan is
 * cheaper.
 * <p>
 * Events that {@link EventHistory} has are taken from there. The last chunk is cached for
 * further watchers of the same range, even if they are on different streams.
 */
final class StoredHistory {

	/** A range is dense if it has one of this many changes. */
	static final int DENSE = 8;

	private final EventHistory recent;

	private final ChunkLimits limits;

	private @Nullable HistoryChunk kept;

	StoredHistory(EventHistory recent, ChunkLimits limits) {
		this.recent = recent;
		this.limits = limits;
	}

	/** Returns the last chunk if it has a revision of a range. It may begin earlier. */
	@Nullable HistoryChunk cached(StoreView view, KeyRange range, long revision) {
		HistoryChunk kept = this.kept;
		return (kept != null && kept.from() <= revision && revision <= kept.last()
				&& view.compactRevision() <= kept.from() && kept.range().equals(range)) ? kept : null;
	}

	/**
	 * Scans the changes of all keys for those of a range. Blocks on the disk.
	 * @param view the latest view; its compact revision is not above {@code from}
	 * @param from the first revision
	 * @param last the last revision that may be read, at least {@code from}
	 */
	HistoryChunk scan(StoreView view, KeyRange range, long from, long last) {
		this.kept = null;
		Scan scan = new Scan(view, range, last);
		scan.run(from);
		this.kept = new HistoryChunk(range, from, scan.last, scan.events, scan.bytes,
				(long) scan.events.size() * DENSE >= scan.visited);
		return this.kept;
	}

	/** Begins a group of ranges for {@link #read}, up to a revision. */
	IndexedHistory group(StoreView view, long last) {
		return new IndexedHistory(view, this.recent, this.limits, last);
	}

	/** Returns a chunk for each range of a group. Blocks on the disk. */
	List<HistoryChunk> read(IndexedHistory group) {
		this.kept = null;
		List<HistoryChunk> chunks = group.read();
		// The chunk of one range among many is too small to be sent to many watchers.
		this.kept = (chunks.size() == 1) ? chunks.get(0) : null;
		return chunks;
	}

	/** Drops the last chunk. */
	void clear() {
		this.kept = null;
	}

	/** Collects the events of one chunk. */
	private final class Scan {

		private final StoreView view;

		private final KeyRange range;

		private final List<WatchEvent> events = new ArrayList<>();

		/** The last revision of the chunk, which is lowered when the chunk is full. */
		private long last;

		private long revision;

		private int revisions;

		private int visited;

		private long bytes;

		Scan(StoreView view, KeyRange range, long last) {
			this.view = view;
			this.range = range;
			this.last = last;
		}

		void run(long from) {
			if (!StoredHistory.this.recent.contains(from)) {
				this.view.history(new Revision(from, 0), this.last, this::scanned);
				return;
			}
			for (long main = from; main <= this.last; main++) {
				if (!StoredHistory.this.recent.contains(main)) {
					this.last = main - 1;
					return;
				}
				for (WatchEvent event : StoredHistory.this.recent.at(main).events()) {
					if (admit(main, event.sizeBytes()) && this.range.contains(event.key())) {
						this.events.add(event);
					}
				}
			}
		}

		private boolean scanned(Revision at, boolean delete, byte[] stored) {
			if (!admit(at.main(), WatchEvent.sizeBytes(stored.length))) {
				return false;
			}
			byte[] key = at.keyOf(stored);
			if (this.range.contains(key)) {
				this.events.add(
						StoredHistory.this.limits.event(at.main(), key, delete ? null : stored, this.bytes, this.view));
			}
			return true;
		}

		/** Counts a change, unless it belongs to a later chunk. */
		private boolean admit(long main, long sizeBytes) {
			if (main != this.revision) {
				ChunkLimits limits = StoredHistory.this.limits;
				if (this.revisions >= limits.maxRevisions() || limits.isReached(this.bytes, this.visited)) {
					this.last = Math.min(this.last, main - 1);
				}
				if (main > this.last) {
					return false;
				}
				this.revision = main;
				this.revisions++;
			}
			this.visited++;
			this.bytes += sizeBytes;
			return true;
		}

	}

}
