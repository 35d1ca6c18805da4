package dev.kvserver.server.internal.store.mvcc.view;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;

/**
 * The changes of a range in the order of their revisions, from the index alone. Each key
 * lists its own changes, so this class merges the lists of the keys that have changed.
 * Not thread-safe.
 */
public final class KeyChanges {

	private final PriorityQueue<Change> heads;

	private KeyChanges(List<Change> heads) {
		this.heads = new PriorityQueue<>(heads);
	}

	/**
	 * Finds the changes in and after a revision that is not compacted.
	 * @return the changes, or {@code null} if more than {@code maxKeys} keys have changed
	 */
	public static @Nullable KeyChanges find(StoreView view, KeyRange range, long from, int maxKeys) {
		List<Change> heads = new ArrayList<>();
		if (range.isSingle()) {
			KeyIndex key = view.index().get(range.start());
			return new KeyChanges((key != null && key.modRevision() >= from) ? List.of(first(key, from)) : heads);
		}
		List<KeyIndex> keys = new ArrayList<>();
		TreeIndex.Cursor cursor = view.index().changedCursor(range.start(), from);
		for (KeyIndex key = cursor.next(); key != null && range.isBelowEnd(key.key()); key = cursor.next()) {
			if (keys.size() == maxKeys) {
				return null;
			}
			keys.add(key);
		}
		keys.forEach((key) -> heads.add(first(key, from)));
		return new KeyChanges(heads);
	}

	private static Change first(KeyIndex key, long from) {
		return Change.of(key, key.newestAtOrBelow(from - 1) + 1);
	}

	/** The number of keys that have further changes. */
	public int keyCount() {
		return this.heads.size();
	}

	/** The revision of the next change, or {@link Long#MAX_VALUE} at the end. */
	public long nextRevision() {
		return this.heads.isEmpty() ? Long.MAX_VALUE : this.heads.element().main();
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
