package dev.kvserver.server.internal.store.mvcc.view;

import java.util.List;

import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * The store at one revision. Immutable; any thread may read it without a lock. A later
 * compaction may remove data that it refers to. Reading removed data fails as if the
 * revision were compacted.
 * <p>
 * Counts, keys, revisions and cached values are read from memory. Reading other values
 * blocks on the disk.
 */
public final class StoreView {

	private final ValueReader values;

	private final TreeIndex index;

	private final long revision;

	private final long compactRevision;

	private final SkippedRevisions skipped;

	private final long appliedIndex;

	private final long appliedTerm;

	public StoreView(ValueReader values, TreeIndex index, long revision, long compactRevision, SkippedRevisions skipped,
			long appliedIndex, long appliedTerm) {
		this.values = values;
		this.index = index;
		this.revision = revision;
		this.compactRevision = compactRevision;
		this.skipped = skipped;
		this.appliedIndex = appliedIndex;
		this.appliedTerm = appliedTerm;
	}

	/**
	 * The current revision of this view.
	 * @return the revision, 1 for an empty store
	 */
	public long revision() {
		return this.revision;
	}

	/**
	 * The revision below which history has been compacted.
	 * @return the compact revision, -1 if the store was never compacted
	 */
	public long compactRevision() {
		return this.compactRevision;
	}

	/** The revisions that were skipped since the compact revision. */
	public SkippedRevisions skipped() {
		return this.skipped;
	}

	/** See {@link TxnRead#oldestFor}. */
	public long oldestFor(long wanted) {
		long next = this.skipped.ceiling(wanted);
		return (next > wanted) ? next : this.compactRevision;
	}

	/**
	 * The last log entry that was applied in this view.
	 * @return the index, 0 for none
	 */
	public long appliedIndex() {
		return this.appliedIndex;
	}

	/** The term of the last applied entry. */
	public long appliedTerm() {
		return this.appliedTerm;
	}

	/** The number of live keys. */
	public long keyCount() {
		return this.index.live();
	}

	/**
	 * The number of keys in a range. Takes O(log n).
	 * @param range the range
	 * @return the number of live keys
	 */
	public long count(KeyRange range) {
		return this.index.count(range);
	}

	/**
	 * The size of the keys in a range and of their values. Takes O(log n).
	 * @param range the range
	 * @return the number of bytes
	 */
	public long dataBytes(KeyRange range) {
		return this.index.extent(range.start(), range.end(), Integer.MAX_VALUE).bytes();
	}

	/**
	 * The size of a range. Takes O(log n).
	 * @param request the request, which must have a key and valid enum values
	 * @return the size
	 */
	public RangeSize size(RangeRequest request) {
		return RangeSize.of(this.index, this.revision, request);
	}

	/**
	 * Reads one key as it was at an earlier revision.
	 * @param key the key
	 * @param atRevision the revision, at most this view's
	 * @return the encoded key-value pair, which must not be changed, or {@code null} if
	 * the key did not exist then or that revision has been compacted
	 */
	public byte @Nullable [] storedAt(byte[] key, long atRevision) {
		KeyIndex found = this.index.get(key);
		Revision at = (found != null && atRevision >= this.compactRevision) ? found.at(atRevision) : null;
		return (at != null) ? this.values.storage().get(Bucket.KEY, Revision.encode(at.main(), at.sub(), false)) : null;
	}

	/**
	 * Reads the encoded pairs of several changes. Blocks on the disk.
	 * @param keys their storage keys, preferably in ascending order
	 * @return the pairs, with {@code null} for each that a compaction has removed
	 */
	public List<byte @Nullable []> stored(List<byte[]> keys) {
		return this.values.storage().getAll(Bucket.KEY, keys);
	}

	/**
	 * Reads the changes between two revisions in order. Blocks on the disk.
	 * @param from the first change, not below the compact revision
	 * @param last the last main revision, inclusive
	 * @param consumer receives each change; returns {@code false} to stop
	 */
	public void history(Revision from, long last, ChangeConsumer consumer) {
		byte[] start = Revision.encode(from.main(), from.sub(), false);
		byte[] end = Revision.encode(last + 1, 0, false);
		try (Storage.Scan scan = this.values.storage().scan(Bucket.KEY, start, end)) {
			while (scan.next()) {
				byte[] key = scan.key();
				Revision at = Revision.decode(key);
				if (!consumer.accept(at, Revision.isTombstone(key), scan.value())) {
					return;
				}
			}
		}
	}

	/** Whether a stored change is the current value of its key in this view. */
	public boolean isCurrent(Revision at, byte[] stored) {
		KeyIndex key = this.index.getLive(at.keyOf(stored));
		return key != null && key.modRevision() == at.main() && key.sub() == at.sub();
	}

	/**
	 * Returns the byte array in which the index stores a key, even if the key is deleted.
	 * Callers can retain that array without using additional memory.
	 * @return the index's array, or the argument if the index does not contain the key.
	 * The array must not be changed
	 */
	public byte[] sharedKey(byte[] key) {
		KeyIndex found = this.index.get(key);
		return (found != null) ? found.key() : key;
	}

	/** Returns the latest state of a key, or {@code null} if the key does not exist. */
	public @Nullable KeyIndex find(byte[] key) {
		return this.index.getLive(key);
	}

	/** Returns the first existing key of a range, or {@code null} if it has none. */
	public byte @Nullable [] firstKey(KeyRange range) {
		KeyIndex first = this.index.liveCursor(range.start()).next();
		return (first != null && range.contains(first.key())) ? first.key() : null;
	}

	public TreeIndex index() {
		return this.index;
	}

	public ValueReader values() {
		return this.values;
	}

	/** Receives changes in order of their revisions. */
	@FunctionalInterface
	public interface ChangeConsumer {

		/**
		 * Receives one change.
		 * @param at its revision
		 * @param delete whether it is a delete
		 * @param stored the encoded key-value pair, which must not be changed; for a
		 * delete, only the key is set
		 * @return whether to continue
		 */
		boolean accept(Revision at, boolean delete, byte[] stored);

	}

}
