package dev.kvserver.server.internal.store.mvcc.browse;

import java.util.Iterator;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.inspectpb.KeyState;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * The part of a view that a caller may read. No result depends on a key that the caller
 * may not read. Immutable; only uses the index.
 */
public final class VisibleKeys {

	private final StoreView view;

	private final KeyRanges readable;

	public VisibleKeys(StoreView view, KeyRanges readable) {
		this.view = view;
		this.readable = readable;
	}

	/** Visits the existing keys of a range in ascending order. */
	public void forEach(KeyRange range, Consumer<KeyIndex> visitor) {
		Walk walk = walk(range, true);
		for (KeyIndex key = walk.next(); key != null; key = walk.next()) {
			visitor.accept(key);
		}
	}

	/** Describes the latest change of an existing key. */
	public static KeyState latest(KeyIndex key) {
		return state(key, key.olderCount()).setKey(Bytes.wrap(key.key())).build();
	}

	/**
	 * Describes a put, without its key. {@code change} is the put's position in the key's
	 * history, starting at the oldest change.
	 */
	static KeyState.Builder state(KeyIndex key, int change) {
		KeyState.Builder state = KeyState.newBuilder()
			.setModRevision(key.mainAt(change))
			.setValueBytes(key.valueBytesAt(change));
		return (change == key.olderCount()) ? state.setCreateRevision(key.createRevision()).setLease(key.lease())
				: state;
	}

	long revision() {
		return this.view.revision();
	}

	/**
	 * The oldest readable revision. The index can still contain older changes, since a
	 * compaction takes time.
	 */
	long oldestRevision() {
		return Math.max(1, this.view.compactRevision());
	}

	/**
	 * Checks that a revision is readable and returns it. 0 means the current revision.
	 */
	long requireReadable(long revision) {
		if (revision > revision()) {
			throw EtcdError.FUTURE_REV.exception();
		}
		if (revision != 0 && revision < this.view.oldestFor(revision)) {
			throw EtcdError.COMPACTED.exception();
		}
		return (revision != 0) ? revision : revision();
	}

	/** The first key of a range that exists at a revision, {@code null} for none. */
	@Nullable KeyIndex first(KeyRange range, long revision) {
		Walk walk = walk(range, revision == revision());
		KeyIndex key = walk.next();
		while (key != null && !key.isLiveAt(revision)) {
			key = walk.next();
		}
		return key;
	}

	/**
	 * Counts the keys of a range. At the current revision, the index provides the count.
	 * At an earlier revision, each key has to be visited.
	 */
	TreeIndex.Extent extent(KeyRange range, long revision) {
		int keys = 0;
		long bytes = 0;
		if (revision == revision()) {
			for (KeyRange part : this.readable.clip(range)) {
				TreeIndex.Extent extent = this.view.index().extent(part.start(), part.end(), Integer.MAX_VALUE);
				keys += extent.keys();
				bytes += extent.bytes();
			}
		}
		else {
			Walk walk = walk(range, false);
			for (KeyIndex key = walk.next(); key != null; key = walk.next()) {
				if (key.isLiveAt(revision)) {
					keys++;
					bytes += key.key().length + key.valueBytesAt(key.newestAtOrBelow(revision));
				}
			}
		}
		return new TreeIndex.Extent(keys, bytes);
	}

	Walk walk(KeyRange range, boolean liveOnly) {
		return new Walk(this.view.index(), this.readable.clip(range).iterator(), liveOnly);
	}

	/** Iterates over the keys of several ranges in ascending order. Not thread-safe. */
	static final class Walk {

		private final TreeIndex index;

		private final Iterator<KeyRange> parts;

		private final boolean liveOnly;

		private KeyRange part = KeyRange.all();

		/** The cursor in the current range, or {@code null} before the first range. */
		private TreeIndex.@Nullable Cursor cursor;

		private Walk(TreeIndex index, Iterator<KeyRange> parts, boolean liveOnly) {
			this.index = index;
			this.parts = parts;
			this.liveOnly = liveOnly;
		}

		/** The next key, or {@code null} at the end. */
		@Nullable KeyIndex next() {
			while (true) {
				KeyIndex key = (this.cursor != null) ? this.cursor.next() : null;
				if (key != null && this.part.isBelowEnd(key.key())) {
					return key;
				}
				if (!this.parts.hasNext()) {
					return null;
				}
				this.part = this.parts.next();
				this.cursor = this.liveOnly ? this.index.liveCursor(this.part.start())
						: this.index.cursor(this.part.start());
			}
		}

	}

}
