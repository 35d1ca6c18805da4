package dev.kvserver.conformance.cluster;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * A request of a client and its outcome.
 *
 * @param client the number of the client, which has one request at a time; after an
 * unknown outcome, the client gets a new number
 * @param calledNanos when the request was sent
 * @param returnedNanos when the response was received
 * @param request a {@link RangeRequest} of the newest revision or a {@link TxnRequest}
 * @param response the {@link RangeResponse} or {@link TxnResponse}, {@code null} if the
 * outcome is unknown
 */
record Operation(int client, long calledNanos, long returnedNanos, Message request, @Nullable Message response) {

	/** Returns the revision of the response, 0 if the outcome is unknown. */
	long revision() {
		if (this.response instanceof RangeResponse range) {
			return range.getHeader().getRevision();
		}
		return (this.response instanceof TxnResponse txn) ? txn.getHeader().getRevision() : 0;
	}

}
