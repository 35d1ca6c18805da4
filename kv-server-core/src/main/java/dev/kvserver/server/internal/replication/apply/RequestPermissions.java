package dev.kvserver.server.internal.replication.apply;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Determines which permissions a request needs, including all nested transactions, and
 * checks them (etcd-contract section 2.13). Used for reads and by the apply thread.
 * <p>
 * A put with {@code prev_kv} also needs permission to read the key, and a put with a
 * lease needs permission to write all keys of the lease. In a transaction, both branches
 * are checked, whichever is taken. All checks throw {@code USER_EMPTY},
 * {@code AUTH_OLD_REVISION} or {@code PERMISSION_DENIED} if a permission is missing.
 */
public final class RequestPermissions {

	private final AuthState state;

	private final AuthInfo info;

	private final LongFunction<List<byte[]>> keysOfLease;

	/** A transaction can name a lease with many keys many times. */
	private @Nullable Set<Long> checkedLeases;

	/**
	 * Creates the checks for a caller.
	 * @param state users and roles
	 * @param info the caller
	 * @param keysOfLease returns the keys attached to a lease, an empty list if the lease
	 * does not exist
	 */
	public RequestPermissions(AuthState state, AuthInfo info, LongFunction<List<byte[]>> keysOfLease) {
		this.state = state;
		this.info = info;
		this.keysOfLease = keysOfLease;
	}

	/** Checks a range. */
	public void check(RangeRequest request) {
		read(request.getKey(), request.getRangeEnd());
	}

	void check(PutRequest request) {
		this.state.checkWrite(this.info, KeyRange.single(Bytes.of(request.getKey())));
		checkLease(request.getLease());
		if (request.getPrevKv()) {
			read(request.getKey(), ByteString.EMPTY);
		}
	}

	void check(DeleteRangeRequest request) {
		this.state.checkWrite(this.info, KeyRange.of(request.getKey(), request.getRangeEnd()));
		if (request.getPrevKv()) {
			read(request.getKey(), request.getRangeEnd());
		}
	}

	/** Checks that the caller may write all keys of a lease, and thus revoke it. */
	void checkLease(long id) {
		if (id == 0 || this.state.isAdmin(this.info)) {
			return;
		}
		if (this.checkedLeases == null) {
			this.checkedLeases = new HashSet<>();
		}
		if (!this.checkedLeases.add(id)) {
			return;
		}
		List<byte[]> keys = this.keysOfLease.apply(id);
		for (int i = 0; i < keys.size(); i++) {
			this.state.checkWrite(this.info, KeyRange.single(keys.get(i)));
		}
	}

	/** Checks a txn. */
	public void check(TxnRequest request) {
		for (int i = 0; i < request.getCompareCount(); i++) {
			Compare compare = request.getCompare(i);
			read(compare.getKey(), compare.getRangeEnd());
		}
		check(request.getSuccessList());
		check(request.getFailureList());
	}

	private void check(List<RequestOp> ops) {
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			switch (op.getRequestCase()) {
				case REQUEST_RANGE -> check(op.getRequestRange());
				case REQUEST_PUT -> check(op.getRequestPut());
				case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
				case REQUEST_TXN -> check(op.getRequestTxn());
				case REQUEST_NOT_SET -> {
				}
			}
		}
	}

	private void read(ByteString key, ByteString rangeEnd) {
		this.state.checkRead(this.info, KeyRange.of(key, rangeEnd));
	}

}
