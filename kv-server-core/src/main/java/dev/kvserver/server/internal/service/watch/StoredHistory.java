package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.KeyChanges;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Reads the events of ranges in bounded chunks of whole revisions. Loop thread.
 * <p>
 * The store orders changes by revision, so scanning it for each watcher would cost
 * watchers times history. {@link IndexedHistory} reads only the changes that the index
 * names, but they can be scattered, and it visits each changed key once for each chunk. A
 * watcher with many changed keys therefore tries a {@link HistoryScan} first, together
 * with the other watchers that are behind. If that finds too few events, they take their
 * next chunks from the index.
 * <p>
 * Events that {@link EventHistory} has are taken from there. The last chunk is cached for
 * further watchers of the same range, even if they are on different streams.
 */
final class StoredHistory {

	/** A scan may pass this many changes for the cost of one lookup. */
	private static final int STEPS_PER_LOOKUP = 8;

	/** The index visits this many keys for the cost of one step of a scan. */
	private static final int KEYS_PER_STEP = 16;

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
	 * Reads the changes of all keys. Blocks on the disk.
	 * @param view the latest view; its compact revision is not above {@code from}
	 * @param from the first revision
	 * @param last the last revision that may be read, at least {@code from}
	 */
	HistoryChunk readAll(StoreView view, long from, long last) {
		this.kept = null;
		HistoryScan scan = new HistoryScan(view, this.recent, this.limits, new HistoryScan.Part(from), last, 0);
		this.kept = scan.chunk(scan.run().getFirst());
		return this.kept;
	}

	/**
	 * Whether a scan is worth trying for a watcher. Fewer keys are enough if many
	 * watchers can share it.
	 */
	boolean hasManyKeys(StoreView view, Watcher watcher, int watchersBehind) {
		return KeyChanges.exceed(view, watcher.range(), watcher.cursor(),
				this.limits.usualKeys() / Math.clamp(watchersBehind, 1, KEYS_PER_STEP));
	}

	/**
	 * Begins a scan at the cursor of a watcher. The more keys the index would have to
	 * visit for each chunk, the more changes the scan may pass for each event.
	 */
	HistoryScan scan(StoreView view, Watcher watcher, long last) {
		this.kept = null;
		long ratio = STEPS_PER_LOOKUP + watcher.changedKeys() / ((long) KEYS_PER_STEP * this.limits.usualKeys());
		return new HistoryScan(view, this.recent, this.limits, new HistoryScan.Part(watcher), last, ratio);
	}

	/** Keeps a chunk for further watchers of its range. */
	void keep(HistoryChunk chunk) {
		this.kept = chunk;
	}

	/**
	 * Reads a revision that has changed too many keys of a range to sort them in memory.
	 * Blocks on the disk.
	 * @param from the first revision of the chunk; the range has no change between the
	 * two
	 */
	HistoryChunk readRevision(StoreView view, KeyRange range, long from, long revision) {
		this.kept = null;
		KeyChanges.Span span = KeyChanges.span(view, range, revision);
		List<WatchEvent> events = new ArrayList<>();
		long[] bytes = { 0 };
		view.history(span.first(), revision, (at, delete, stored) -> {
			byte[] key = at.keyOf(stored);
			if (range.contains(key)) {
				bytes[0] += WatchEvent.sizeBytes(stored.length);
				events.add(this.limits.event(revision, key, delete ? null : stored, bytes[0], view));
			}
			return at.sub() < span.lastSub();
		});
		this.kept = new HistoryChunk(range, from, revision, events, bytes[0]);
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

}
