package dev.kvserver.server.internal.replication.apply;

import java.util.Arrays;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the compares of a transaction (etcd-contract section 2.7). Only value
 * comparisons may read from the storage.
 */
final class TxnCompare {

	private TxnCompare() {
	}

	/** Whether all compares are true. Returns {@code true} for an empty list. */
	static boolean allHold(TxnRead txn, List<Compare> compares) {
		for (int i = 0; i < compares.size(); i++) {
			if (!compare(txn, compares.get(i))) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Whether a compare is true for all keys in its range. If the range has no keys, the
	 * compare is evaluated against a key that does not exist.
	 */
	private static boolean compare(TxnRead txn, Compare compare) {
		txn.noteRange();
		KeyRange range = KeyRange.of(compare.getKey(), compare.getRangeEnd());
		if (range.isSingle()) {
			return holds(txn, compare, txn.find(range.start()));
		}
		List<KeyIndex> keys = txn.findAll(range);
		for (int i = 0; i < keys.size(); i++) {
			if (!holds(txn, compare, keys.get(i))) {
				return false;
			}
		}
		return !keys.isEmpty() || holds(txn, compare, null);
	}

	/** A key that does not exist has no value, and all its numbers are 0. */
	private static boolean holds(TxnRead txn, Compare compare, @Nullable KeyIndex key) {
		return switch (compare.getTarget()) {
			case VALUE -> key != null && holds(compare, compareValues(txn, compare, key));
			case CREATE ->
				holds(compare, Long.compare((key != null) ? key.createRevision() : 0, compare.getCreateRevision()));
			case MOD -> holds(compare, Long.compare((key != null) ? key.modRevision() : 0, compare.getModRevision()));
			case VERSION -> holds(compare, Long.compare((key != null) ? key.version() : 0, compare.getVersion()));
			case LEASE -> holds(compare, Long.compare((key != null) ? key.lease() : 0, compare.getLease()));
			case UNRECOGNIZED -> holds(compare, 0);
		};
	}

	private static int compareValues(TxnRead txn, Compare compare, KeyIndex key) {
		return Arrays.compareUnsigned(Bytes.of(txn.keyValue(key).getValue()), Bytes.of(compare.getValue()));
	}

	private static boolean holds(Compare compare, int order) {
		return switch (compare.getResult()) {
			case EQUAL -> order == 0;
			case NOT_EQUAL -> order != 0;
			case GREATER -> order > 0;
			case LESS -> order < 0;
			case UNRECOGNIZED -> true;
		};
	}

}
