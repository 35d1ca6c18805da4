package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.KeyChanges;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * One read of the changes that the index names for a group of ranges. Loop thread.
 * <p>
 * The storage is ordered by revision, and is several times faster for neighboring changes
 * than for scattered ones. The group therefore takes its oldest changes first, whichever
 * range they belong to, and its ranges advance in step. A range that begins later than
 * the others gets a small share of each read, so that it does not wait for them.
 */
final class IndexedHistory {

	private final StoreView view;

	private final EventHistory recent;

	private final ChunkLimits limits;

	private final long last;

	private final Map<KeyRange, Part> parts = new LinkedHashMap<>();

	private final List<Taken> taken = new ArrayList<>();

	private int keys;

	/** The size of the first change of each range. */
	private long firstBytes;

	private long from = Long.MAX_VALUE;

	private long bytes;

	/**
	 * Begins a read.
	 * @param view the latest view
	 * @param last the last revision that may be read
	 */
	IndexedHistory(StoreView view, EventHistory recent, ChunkLimits limits, long last) {
		this.view = view;
		this.recent = recent;
		this.limits = limits;
		this.last = last;
	}

	boolean contains(KeyRange range) {
		return this.parts.containsKey(range);
	}

	/**
	 * Adds a range that the group does not contain.
	 * @param from the first revision, from the view's compact revision to the last one
	 * @param changes its changes since then
	 */
	void add(KeyRange range, long from, KeyChanges changes) {
		this.keys += Math.max(1, changes.changedKeys());
		this.firstBytes += WatchEvent.sizeBytes(changes.nextBytes());
		this.from = Math.min(this.from, from);
		this.parts.put(range, new Part(range, from, changes));
	}

	/** Whether no further range should be added. */
	boolean isFull() {
		return this.keys >= this.limits.usualKeys() || this.firstBytes >= this.limits.usualBytes();
	}

	/** Returns a chunk for each range, in their order. Blocks on the disk. */
	List<HistoryChunk> read() {
		PriorityQueue<Part> oldest = new PriorityQueue<>(Comparator.comparingLong((part) -> part.next));
		long share = Math.max(1, this.limits.usualBytes() / 8 / this.parts.size());
		for (Part part : this.parts.values()) {
			while (part.from > this.from && part.hasMore() && part.bytes < share && hasRoom()) {
				part.takeRevision();
			}
			if (part.hasMore()) {
				oldest.add(part);
			}
		}
		for (boolean first = true; !oldest.isEmpty() && (first || hasRoom()); first = false) {
			Part part = oldest.remove();
			part.takeRevision();
			if (part.hasMore()) {
				oldest.add(part);
			}
		}
		load();
		long end = oldest.isEmpty() ? this.last : oldest.element().next - 1;
		return this.parts.values().stream().map((part) -> part.chunk(end)).toList();
	}

	private boolean hasRoom() {
		return !this.limits.isReached(this.bytes, this.taken.size());
	}

	private void load() {
		this.taken.sort(Comparator.comparing(Taken::change));
		List<byte[]> puts = new ArrayList<>();
		for (Taken each : this.taken) {
			if (each.isStoredPut()) {
				puts.add(each.change().key().storedKey(each.change().number()));
			}
		}
		Iterator<byte @Nullable []> pairs = this.view.stored(puts).iterator();
		for (Taken each : this.taken) {
			KeyChanges.Change change = each.change();
			WatchEvent known = each.known();
			byte[] pair = each.isStoredPut() ? pairs.next() : null;
			if (known != null) {
				each.part().events.add(known);
			}
			else if (pair != null || change.isDelete()) {
				each.part().events
					.add(this.limits.event(change.main(), change.key().key(), pair, this.bytes, this.view));
			}
		}
	}

	/** A change, with its event if {@link EventHistory} has that. */
	private record Taken(KeyChanges.Change change, @Nullable WatchEvent known, Part part) {

		boolean isStoredPut() {
			return this.known == null && !this.change.isDelete();
		}

	}

	/** The progress of one range. */
	private final class Part {

		private final KeyRange range;

		private final long from;

		private final KeyChanges changes;

		private final List<WatchEvent> events = new ArrayList<>();

		/** The revision of the first change that is not taken. */
		private long next;

		/** The revision of the last change that is taken. */
		private long latest;

		private int revisions;

		private long bytes;

		Part(KeyRange range, long from, KeyChanges changes) {
			this.range = range;
			this.from = from;
			this.changes = changes;
			this.next = changes.nextRevision();
		}

		boolean hasMore() {
			return this.next <= IndexedHistory.this.last && this.next < this.changes.end()
					&& this.revisions < IndexedHistory.this.limits.maxRevisions();
		}

		void takeRevision() {
			while (this.changes.nextRevision() == this.next) {
				KeyChanges.Change change = this.changes.next();
				WatchEvent known = IndexedHistory.this.recent.find(change.main(), change.sub(), change.key().key());
				IndexedHistory.this.taken.add(new Taken(change, known, this));
				long size = WatchEvent.sizeBytes(change.dataBytes());
				this.bytes += size;
				IndexedHistory.this.bytes += size;
			}
			this.latest = this.next;
			this.next = this.changes.nextRevision();
			this.revisions++;
		}

		/** The chunk ends where those of the others end, unless nothing is left. */
		HistoryChunk chunk(long end) {
			long last = (this.next > IndexedHistory.this.last) ? IndexedHistory.this.last
					: Math.min(this.next - 1, Math.max(this.latest, end));
			return new HistoryChunk(this.range, this.from, last, this.events, this.bytes);
		}

	}

}
