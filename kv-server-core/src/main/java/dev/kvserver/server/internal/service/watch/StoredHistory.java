package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.KeyChanges;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Reads the events of a range in bounded chunks of whole revisions. Loop thread.
 * <p>
 * The store orders changes by revision, so scanning it for each watcher would cost
 * watchers times history. The index is asked instead, and only the changes that it names
 * are read. That visits each changed key once for each chunk. If these keys are many
 * compared with the revisions, much of the history belongs to the range anyway, and a
 * scan is cheaper.
 * <p>
 * Events that {@link EventHistory} has are taken from there. The last chunk is cached for
 * further watchers of the same range, even if they are on different streams.
 */
final class StoredHistory {

	/** A range is dense if it has one of this many changes. */
	private static final int DENSE = 8;

	private static final int MIN_MERGED_KEYS = 1 << 10;

	private static final int MAX_MERGED_KEYS = 1 << 15;

	/**
	 * The size at which a chunk of many events ends. The garbage collector would have to
	 * copy a larger one, and live events would wait while it is read.
	 */
	private static final int ENOUGH_BYTES = 2 << 20;

	/** As in etcd, a few large events are sent together. */
	private static final int FEW_EVENTS = 16;

	private final EventHistory recent;

	private final int maxRevisions;

	private final int maxBytes;

	private @Nullable Chunk kept;

	StoredHistory(EventHistory recent, int maxRevisions, int maxBytes) {
		this.recent = recent;
		this.maxRevisions = maxRevisions;
		this.maxBytes = maxBytes;
	}

	/**
	 * Reads changes in order. Blocks on the disk. The chunk lacks events if the store is
	 * compacted beyond {@code from} in the meantime.
	 * @param view the latest view; its compact revision is not above {@code from}
	 * @param from the first revision; the chunk may begin earlier
	 * @param last the last revision that may be read, at least {@code from}
	 * @param dense whether the previous chunk of the range was dense
	 */
	Chunk read(StoreView view, KeyRange range, long from, long last, boolean dense) {
		Chunk kept = this.kept;
		if (kept != null && kept.from() <= from && from <= kept.last() && view.compactRevision() <= kept.from()
				&& kept.range().equals(range)) {
			return kept;
		}
		this.kept = null;
		int maxKeys = (int) Math.min(MAX_MERGED_KEYS, Math.max(MIN_MERGED_KEYS, (last - from) / DENSE));
		KeyChanges changes = dense ? null : KeyChanges.find(view, range, from, maxKeys);
		Reader reader = new Reader(view, range, last);
		if (changes != null) {
			reader.load(changes);
		}
		else {
			reader.scan(from);
		}
		this.kept = new Chunk(range, from, reader.last, reader.events, reader.bytes,
				changes == null && (long) reader.events.size() * DENSE >= reader.visited);
		return this.kept;
	}

	/** Drops the last chunk. */
	void clear() {
		this.kept = null;
	}

	/**
	 * A part of the history of a range.
	 *
	 * @param range the range
	 * @param from the first revision
	 * @param last the last revision that was read, inclusive
	 * @param events the changes of the range, in order
	 * @param bytes the size of all changes that were read for it
	 * @param dense whether a scan has found that the range has many of all changes
	 */
	record Chunk(KeyRange range, long from, long last, List<WatchEvent> events, long bytes, boolean dense) {

		/** The events in and after a revision. */
		List<WatchEvent> since(long revision) {
			int first = 0;
			while (first < this.events.size() && this.events.get(first).revision() < revision) {
				first++;
			}
			return this.events.subList(first, this.events.size());
		}

	}

	/** Collects the events of one chunk. */
	private final class Reader {

		private final StoreView view;

		private final KeyRange range;

		private final List<WatchEvent> events = new ArrayList<>();

		/** The last revision of the chunk, which is lowered when the chunk is full. */
		private long last;

		private long revision;

		private int revisions;

		private int visited;

		private long bytes;

		Reader(StoreView view, KeyRange range, long last) {
			this.view = view;
			this.range = range;
			this.last = last;
		}

		/** Counts a change, unless it belongs to a later chunk. */
		private boolean admit(long main, long sizeBytes) {
			if (main != this.revision) {
				if (this.revisions >= StoredHistory.this.maxRevisions || this.bytes >= StoredHistory.this.maxBytes
						|| (this.bytes >= ENOUGH_BYTES && this.visited >= FEW_EVENTS)) {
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

		void load(KeyChanges changes) {
			List<KeyChanges.Change> taken = new ArrayList<>();
			List<byte[]> puts = new ArrayList<>();
			for (KeyChanges.Change change = changes.next(); change != null
					&& admit(change.main(), WatchEvent.sizeBytes(change.dataBytes())); change = changes.next()) {
				taken.add(change);
				if (!change.isDelete() && recent(change) == null) {
					puts.add(change.key().storedKey(change.number()));
				}
			}
			Iterator<byte @Nullable []> pairs = this.view.stored(puts).iterator();
			for (KeyChanges.Change change : taken) {
				WatchEvent known = recent(change);
				byte[] pair = (known == null && !change.isDelete()) ? pairs.next() : null;
				if (known != null) {
					this.events.add(known);
				}
				else if (pair != null || change.isDelete()) {
					add(change.main(), change.key().key(), pair);
				}
			}
		}

		private @Nullable WatchEvent recent(KeyChanges.Change change) {
			return StoredHistory.this.recent.find(change.main(), change.sub(), change.key().key());
		}

		void scan(long from) {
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
				add(at.main(), key, delete ? null : stored);
			}
			return true;
		}

		private void add(long main, byte[] key, byte @Nullable [] pair) {
			this.events.add((pair == null && this.bytes > StoredHistory.this.maxBytes)
					? WatchEvent.excessDeletion(main, key, this.view) : WatchEvent.stored(main, key, pair));
		}

	}

}
