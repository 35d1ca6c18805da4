package dev.kvserver.server.internal.store.mvcc.view;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The read operations of a transaction. A read-only transaction reads the published
 * store; a write transaction also sees the changes of the current batch. Reading values
 * that are not in memory blocks on the disk.
 */
public abstract class TxnRead {

	/** The revision that reads report. */
	public abstract long revision();

	/**
	 * The revision below which history counts as compacted for a read.
	 * @param wanted the revision to read
	 * @return the end of the skip if that revision was skipped; otherwise the compact
	 * revision, or -1 for none
	 */
	public abstract long oldestFor(long wanted);

	/**
	 * Counts a range operation in the metrics. Used for reads that do not call
	 * {@link #range}.
	 */
	public abstract void noteRange();

	protected abstract TreeIndex index();

	protected abstract ValueReader values();

	/**
	 * The latest state of a key.
	 * @param key the key
	 * @return the state, or {@code null} if the key does not exist
	 */
	public @Nullable KeyIndex find(byte[] key) {
		return index().getLive(key);
	}

	/**
	 * All live keys of a range.
	 * @param range the range
	 * @return their states in key order
	 */
	public List<KeyIndex> findAll(KeyRange range) {
		if (range.isSingle()) {
			KeyIndex key = find(range.start());
			return (key != null) ? List.of(key) : List.of();
		}
		// Count the keys first, which is much faster than comparing each key with the end
		// of the range.
		TreeIndex index = index();
		int count = index.count(range);
		List<KeyIndex> found = new ArrayList<>(count);
		TreeIndex.Cursor cursor = index.liveCursor(range.start());
		for (int i = 0; i < count; i++) {
			found.add(requireNonNull(cursor.next()));
		}
		return found;
	}

	/**
	 * Counts the keys that a read at an earlier revision would visit. This method has to
	 * visit those keys itself to count them.
	 * @param range a range with an end
	 * @param maxKeys counting ends at this number
	 * @return the number of live keys plus the number of deleted keys that are not
	 * compacted yet
	 */
	public long countWithDeleted(KeyRange range, long maxKeys) {
		long count = 0;
		TreeIndex.Cursor cursor = index().cursor(range.start());
		for (KeyIndex key = cursor.next(); key != null && count < maxKeys
				&& range.isBelowEnd(key.key()); key = cursor.next()) {
			count++;
		}
		return count;
	}

	/**
	 * Returns the key-value pair for a key's state.
	 * @param key a live state that this transaction has read
	 * @return the key-value pair
	 */
	public KeyValue keyValue(KeyIndex key) {
		return values().keyValue(key);
	}

	/**
	 * Returns the key-value pair for a key's state, and counts it toward a response's
	 * memory use.
	 * @param key a live state that this transaction has read
	 * @param memory counts the memory use of the response
	 * @return the key-value pair
	 */
	public KeyValue keyValue(KeyIndex key, ResponseMemory memory) {
		KeyValue kv = keyValue(key);
		memory.add(KeyValues.memoryBytes(kv));
		return kv;
	}

	/**
	 * The size of a range.
	 * @param request the request, which must have a key and valid enum values
	 * @return the size
	 */
	public RangeSize size(RangeRequest request) {
		return RangeSize.of(index(), revision(), request);
	}

	/** The size of all keys of a range with their values. */
	public RangeSize size(KeyRange range) {
		return RangeSize.of(index(), range);
	}

	/**
	 * Reads a range.
	 * @param request the request, which must have a key and valid enum values
	 * @param memory counts the memory use of the response
	 * @return the response, with {@link #revision()} in its header
	 * @throws dev.kvserver.api.EtcdException {@code COMPACTED}, {@code FUTURE_REV} or
	 * {@code RESPONSE_TOO_LARGE}
	 */
	public RangeResponse.Builder range(RangeRequest request, ResponseMemory memory) {
		noteRange();
		return new RangeReader(index(), values(), revision(), oldestFor(request.getRevision()), request, memory).read();
	}

}
