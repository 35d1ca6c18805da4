package dev.kvserver.server.internal.service.kv;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.key.Bytes;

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

	private final Set<ByteString> puts = new HashSet<>();

	/**
	 * Maps the start of each deleted range to its exclusive end. The ranges do not
	 * overlap.
	 */
	private final TreeMap<byte[], byte[]> deletes = new TreeMap<>(Arrays::compareUnsigned);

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
				keys.addPut(op.getRequestPut().getKey());
			}
		}
		return keys;
	}

	private void addDelete(DeleteRangeRequest request) {
		byte[] start = Bytes.of(request.getKey());
		addDelete(start, request.getRangeEnd().isEmpty() ? Arrays.copyOf(start, start.length + 1)
				: Bytes.of(request.getRangeEnd()));
	}

	/** Merges the range with those that it overlaps or touches. */
	private void addDelete(byte[] start, byte[] end) {
		if (Arrays.compareUnsigned(start, end) >= 0) {
			return;
		}
		byte[] first = start;
		byte[] last = end;
		Map.Entry<byte[], byte[]> other = this.deletes.floorEntry(last);
		while (other != null && Arrays.compareUnsigned(other.getValue(), first) >= 0) {
			this.deletes.remove(other.getKey());
			first = (Arrays.compareUnsigned(other.getKey(), first) < 0) ? other.getKey() : first;
			last = (Arrays.compareUnsigned(other.getValue(), last) > 0) ? other.getValue() : last;
			other = this.deletes.floorEntry(last);
		}
		this.deletes.put(first, last);
	}

	/**
	 * Only one branch of a nested txn is executed, so both branches may put the same key.
	 */
	private void addNested(TxnKeys success, TxnKeys failure) {
		for (ByteString key : success.puts) {
			addPut(key);
		}
		for (ByteString key : failure.puts) {
			if (success.puts.contains(key)) {
				requireNotDeleted(key);
			}
			else {
				addPut(key);
			}
		}
		success.deletes.forEach(this::addDelete);
		failure.deletes.forEach(this::addDelete);
	}

	private void addPut(ByteString key) {
		requireNotDeleted(key);
		if (!this.puts.add(key)) {
			throw EtcdError.DUPLICATE_KEY.exception();
		}
	}

	private void requireNotDeleted(ByteString key) {
		byte[] bytes = Bytes.of(key);
		Map.Entry<byte[], byte[]> range = this.deletes.floorEntry(bytes);
		if (range != null && Arrays.compareUnsigned(bytes, range.getValue()) < 0) {
			throw EtcdError.DUPLICATE_KEY.exception();
		}
	}

}
