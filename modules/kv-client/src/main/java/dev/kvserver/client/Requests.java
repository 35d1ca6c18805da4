package dev.kvserver.client;

import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/** Creates etcd's requests for the methods of the client. */
final class Requests {

	private Requests() {
	}

	static PutRequest put(String key, ByteString value, long lease) {
		return PutRequest.newBuilder().setKey(Keys.of(key)).setValue(value).setLease(lease).build();
	}

	/** A key that does not exist has create revision 0. */
	static TxnRequest putIfAbsent(PutRequest put) {
		Compare absent = Compare.newBuilder()
			.setKey(put.getKey())
			.setTarget(Compare.CompareTarget.CREATE)
			.setResult(Compare.CompareResult.EQUAL)
			.setCreateRevision(0)
			.build();
		return putIf(absent, put);
	}

	/** A key that does not exist has mod revision 0; one that does keeps its lease. */
	static TxnRequest compareAndSet(String key, long modRevision, ByteString value) {
		PutRequest put = put(key, value, 0).toBuilder().setIgnoreLease(modRevision != 0).build();
		return putIf(hasRevision(put.getKey(), modRevision), put);
	}

	static Compare hasRevision(ByteString key, long modRevision) {
		return Compare.newBuilder()
			.setKey(key)
			.setTarget(Compare.CompareTarget.MOD)
			.setResult(Compare.CompareResult.EQUAL)
			.setModRevision(modRevision)
			.build();
	}

	private static TxnRequest putIf(Compare compare, PutRequest put) {
		return TxnRequest.newBuilder()
			.addCompare(compare)
			.addSuccess(RequestOp.newBuilder().setRequestPut(put))
			.build();
	}

	static LeaseGrantRequest leaseGrant(Duration timeToLive) {
		if (timeToLive.isNegative() || timeToLive.isZero()) {
			throw new IllegalArgumentException("timeToLive: " + timeToLive + " (expected: above 0)");
		}
		long seconds = timeToLive.plusSeconds(1).minusNanos(1).toSeconds();
		return LeaseGrantRequest.newBuilder().setTTL(seconds).build();
	}

}
