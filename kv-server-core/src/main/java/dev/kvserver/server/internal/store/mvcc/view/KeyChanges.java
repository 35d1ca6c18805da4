package dev.kvserver.server.internal.store.mvcc.view;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;

/**
 * The changes of a range in the order of their revisions, from the index alone. Each key
 * lists its own changes, so this class merges the lists of the keys that have changed. If
 * these keys are many, it only keeps those that have changed first, and the changes
 * {@linkplain #end() end} early. Not thread-safe.
 */
public final class KeyChanges {

	/** The number of keys that are kept when twice as many have been found. */
	private static final int KEPT_KEYS = 4_096;

	private final PriorityQueue<Change> heads;

	private final long end;

	private final int changedKeys;

	private KeyChanges(List<Change> heads, long end, int changedKeys) {
		this.heads = new PriorityQueue<>(heads);
		this.end = end;
		this.changedKeys = changedKeys;
	}

	/**
	 * Whether more than {@code maxKeys} keys have changed in or after a revision. Visits
	 * no more than these.
	 */
	public static boolean exceed(StoreView view, KeyRange range, long from, int maxKeys) {
		if (range.isSingle()) {
			return false;
		}
		int keys = 0;
		TreeIndex.Cursor cursor = view.index().changedCursor(range.start(), from);
		while (keys <= maxKeys && next(cursor, range) != null) {
			keys++;
		}
		return keys > maxKeys;
	}

	/**
	 * Finds the changes in and after a revision that is not compacted. Visits each key
	 * that has changed.
	 */
	public static KeyChanges find(StoreView view, KeyRange range, long from) {
		List<Change> heads = new ArrayList<>();
		if (range.isSingle()) {
			KeyIndex key = view.index().get(range.start());
			if (key != null && key.modRevision() >= from) {
				heads.add(Change.of(key, firstNumber(key, from)));
			}
			return new KeyChanges(heads, Long.MAX_VALUE, heads.size());
		}
		long end = Long.MAX_VALUE;
		int keys = 0;
		TreeIndex.Cursor cursor = view.index().changedCursor(range.start(), from);
		for (KeyIndex key = next(cursor, range); key != null; key = next(cursor, range)) {
			keys++;
			int number = firstNumber(key, from);
			if (key.mainAt(number) < end) {
				heads.add(Change.of(key, number));
				end = (heads.size() == 2 * KEPT_KEYS) ? dropLater(heads) : end;
			}
		}
		return new KeyChanges(heads, end, keys);
	}

	/** Drops at least half of the changes, and returns the first revision of those. */
	private static long dropLater(List<Change> heads) {
		long end = heads.stream().mapToLong(Change::main).sorted().toArray()[KEPT_KEYS];
		heads.removeIf((change) -> change.main() >= end);
		return end;
	}

	/** Finds where the changes of a range are among all changes of one revision. */
	public static Span span(StoreView view, KeyRange range, long revision) {
		long first = Integer.MAX_VALUE;
		long last = -1;
		TreeIndex.Cursor cursor = view.index().changedCursor(range.start(), revision);
		for (KeyIndex key = next(cursor, range); key != null; key = next(cursor, range)) {
			for (int i = firstNumber(key, revision); i <= key.olderCount() && key.mainAt(i) == revision; i++) {
				first = Math.min(first, key.subAt(i));
				last = Math.max(last, key.subAt(i));
			}
		}
		return new Span(new Revision(revision, first), last);
	}

	private static @Nullable KeyIndex next(TreeIndex.Cursor cursor, KeyRange range) {
		KeyIndex key = cursor.next();
		return (key != null && range.isBelowEnd(key.key())) ? key : null;
	}

	private static int firstNumber(KeyIndex key, long from) {
		return key.newestAtOrBelow(from - 1) + 1;
	}

	/** The number of keys that have changed, including those that were not kept. */
	public int changedKeys() {
		return this.changedKeys;
	}

	/**
	 * The first revision whose changes are not all known, or {@link Long#MAX_VALUE}. If
	 * it is also the {@link #nextRevision()} at first, it has changed too many keys.
	 */
	public long end() {
		return this.end;
	}

	/** The revision of the next change, but no later than the {@link #end()}. */
	public long nextRevision() {
		return this.heads.isEmpty() ? this.end : Math.min(this.end, this.heads.element().main());
	}

	/** The size of the next change, or 0 at the end. */
	public long nextBytes() {
		return this.heads.isEmpty() ? 0 : this.heads.element().dataBytes();
	}

	/** Returns the next change, which must exist. */
	public Change next() {
		Change next = this.heads.remove();
		if (next.number() < next.key().olderCount()) {
			this.heads.add(Change.of(next.key(), next.number() + 1));
		}
		return next;
	}

	/**
	 * A part of a revision. It can also contain changes of other keys.
	 *
	 * @param first its first change
	 * @param lastSub the number of its last change within the revision
	 */
	public record Span(Revision first, long lastSub) {
	}

	/**
	 * A put or a deletion.
	 *
	 * @param key the latest state of its key
	 * @param number its number among the changes of the key
	 * @param main its revision
	 * @param sub its number within the revision
	 */
	public record Change(KeyIndex key, int number, long main, long sub) implements Comparable<Change> {

		private static Change of(KeyIndex key, int number) {
			return new Change(key, number, key.mainAt(number), key.subAt(number));
		}

		public boolean isDelete() {
			return this.key.isTombstoneAt(this.number);
		}

		/** The size of the key and the value. */
		public long dataBytes() {
			return this.key.key().length + this.key.valueBytesAt(this.number);
		}

		@Override
		public int compareTo(Change other) {
			return (this.main != other.main) ? Long.compare(this.main, other.main) : Long.compare(this.sub, other.sub);
		}

	}

}
