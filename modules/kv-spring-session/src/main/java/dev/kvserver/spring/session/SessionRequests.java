package dev.kvserver.spring.session;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.client.KvEntry;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

/** Creates the parts of etcd's transactions. */
final class SessionRequests {

	private SessionRequests() {
	}

	/** A key that does not exist has the revision 0. */
	static Compare hasRevision(String key, long modRevision) {
		return Compare.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setTarget(Compare.CompareTarget.MOD)
			.setResult(Compare.CompareResult.EQUAL)
			.setModRevision(modRevision)
			.build();
	}

	static RequestOp get(String key) {
		return LockKeys.get(LockKeys.one(ByteString.copyFromUtf8(key)));
	}

	static RequestOp put(String key, ByteString value, long lease) {
		return LockKeys.put(ByteString.copyFromUtf8(key), value, lease);
	}

	static RequestOp delete(String key) {
		return LockKeys.delete(ByteString.copyFromUtf8(key));
	}

	/** Returns the result of the {@link #get} at a position, or {@code null}. */
	static @Nullable KvEntry entry(TxnResponse response, int position) {
		RangeResponse range = response.getResponses(position).getResponseRange();
		return (range.getKvsCount() > 0) ? KvEntry.of(range.getKvs(0)) : null;
	}

}
