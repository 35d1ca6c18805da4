package dev.kvserver.spring.cache;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;

/** Parts of etcd's transactions. */
final class CacheRequests {

	private CacheRequests() {
	}

	/**
	 * Deletes an entry, or {@link CacheChange#ALL}, below a prefix that ends with a
	 * slash.
	 */
	static RequestOp delete(String prefix, String id) {
		DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder();
		if (id.equals(CacheChange.ALL)) {
			// The character after the slash.
			delete.setKey(ByteString.copyFromUtf8(prefix))
				.setRangeEnd(ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0"));
		}
		else {
			delete.setKey(ByteString.copyFromUtf8(prefix + id));
		}
		return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
	}

	/** Also true if the key does not exist. */
	static Compare notSetAfter(ByteString key, long revision) {
		return Compare.newBuilder()
			.setKey(key)
			.setTarget(Compare.CompareTarget.MOD)
			.setResult(Compare.CompareResult.LESS)
			.setModRevision(revision + 1)
			.build();
	}

}
