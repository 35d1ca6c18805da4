package dev.kvserver.server.internal.service.kv;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * The keys that are put or deleted by one txn branch and its nested txns. A branch must
 * not put a key twice, or both put and delete it (etcd-contract section 2.7, duplicate
 * check).
 * <p>
 * As in etcd, the puts in a nested txn conflict only with deletes at the same level and
 * with deletes in earlier nested txns. An open-ended delete (all keys from a start key)
 * never conflicts, because its range end, a single zero byte, is compared literally here.
 */
final class TxnKeys {

	/**
	 * Strings are comparable, so that keys with the same hash code are searched in a
	 * tree. With {@code ByteString}, such keys would take quadratic time.
	 */
	private final Set<String> puts = new HashSet<>();

	private final RangeSet<String> deletes = TreeRangeSet.create();

	private TxnKeys() {
	}

	static void check(TxnRequest request) {
		check(request.getSuccessList());
		check(request.getFailureList());
	}

	/** Most txns have a single operation, which cannot conflict. */
	private static void check(List<RequestOp> ops) {
		if (ops.size() > 1 || (!ops.isEmpty() && ops.get(0).hasRequestTxn())) {
			of(ops);
		}
	}

	private static TxnKeys of(List<RequestOp> ops) {
		TxnKeys keys = new TxnKeys();
		for (RequestOp op : ops) {
			if (op.hasRequestDeleteRange()) {
				keys.addDelete(op.getRequestDeleteRange());
			}
		}
		for (RequestOp op : ops) {
			if (op.hasRequestTxn()) {
				keys.addNested(of(op.getRequestTxn().getSuccessList()), of(op.getRequestTxn().getFailureList()));
			}
		}
		for (RequestOp op : ops) {
			if (op.hasRequestPut()) {
				keys.addPut(text(op.getRequestPut().getKey()));
			}
		}
		return keys;
	}

	/** Strings with one character for each byte have the order of the keys. */
	private static String text(ByteString key) {
		return key.toString(StandardCharsets.ISO_8859_1);
	}

	private void addDelete(DeleteRangeRequest request) {
		String start = text(request.getKey());
		String end = request.getRangeEnd().isEmpty() ? start + '\0' : text(request.getRangeEnd());
		if (start.compareTo(end) < 0) {
			this.deletes.add(Range.closedOpen(start, end));
		}
	}

	/**
	 * Only one branch of a nested txn is executed, so both branches may put the same key.
	 */
	private void addNested(TxnKeys success, TxnKeys failure) {
		for (String key : success.puts) {
			addPut(key);
		}
		for (String key : failure.puts) {
			if (success.puts.contains(key)) {
				requireNotDeleted(key);
			}
			else {
				addPut(key);
			}
		}
		this.deletes.addAll(success.deletes);
		this.deletes.addAll(failure.deletes);
	}

	private void addPut(String key) {
		requireNotDeleted(key);
		if (!this.puts.add(key)) {
			throw EtcdError.DUPLICATE_KEY.exception();
		}
	}

	private void requireNotDeleted(String key) {
		if (this.deletes.contains(key)) {
			throw EtcdError.DUPLICATE_KEY.exception();
		}
	}

}
