package dev.kvserver.server.internal.replication.apply;

import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the data that the response to a write needs, such as previous values. The data is
 * read while the request is applied. If reading fails, the caller gets an error, but the
 * request is applied nevertheless: it is in the log and must have the same effect after a
 * restart. If there is no caller, for example during a replay, nothing is read. Apply
 * thread only.
 */
final class ResponseBuilder {

	private static final Logger logger = LimitedLogger.getLogger(ResponseBuilder.class);

	private final @Nullable Completion caller;

	private final @Nullable Consumer<Message.Builder> compaction;

	private @Nullable Throwable failure;

	/**
	 * Creates a builder for one request.
	 * @param caller receives the response, {@code null} if there is no caller
	 * @param compaction receives the response to a physical compaction once the compacted
	 * revisions have been removed, {@code null} for other requests
	 */
	ResponseBuilder(@Nullable Completion caller, @Nullable Consumer<Message.Builder> compaction) {
		this.caller = caller;
		this.compaction = compaction;
	}

	/**
	 * Returns the error to send instead of the response, {@code null} if there is none.
	 */
	@Nullable Throwable failure() {
		return this.failure;
	}

	/** Returns the receiver of the delayed response, {@code null} if there is none. */
	@Nullable Consumer<Message.Builder> compaction() {
		return this.compaction;
	}

	/** Reads a range. The response is empty if it will not be sent. */
	RangeResponse.Builder range(TxnRead txn, RangeRequest request) {
		if (this.caller != null && this.failure == null) {
			try {
				return txn.range(request, this.caller.memory());
			}
			catch (Throwable ex) {
				failed(ex);
			}
		}
		return RangeResponse.newBuilder();
	}

	/** Reads the value that a put replaces. */
	void previous(TxnRead txn, KeyIndex key, PutResponse.Builder response) {
		if (this.caller != null && this.failure == null) {
			try {
				response.setPrevKv(txn.keyValue(key, this.caller.memory()));
			}
			catch (Throwable ex) {
				failed(ex);
			}
		}
	}

	/** Reads the keys that a request deletes. */
	void previous(TxnRead txn, List<KeyIndex> keys, DeleteRangeResponse.Builder response) {
		if (this.caller != null && this.failure == null) {
			try {
				ResponseMemory memory = this.caller.memory();
				for (int i = 0; i < keys.size(); i++) {
					response.addPrevKvs(txn.keyValue(keys.get(i), memory));
				}
			}
			catch (Throwable ex) {
				response.clearPrevKvs();
				failed(ex);
			}
		}
	}

	private void failed(Throwable ex) {
		logger.warn("A request was applied, but its response could not be built", ex);
		this.failure = EtcdError.RESPONSE_LOST.exception(EtcdError.RESPONSE_LOST.text() + ": " + ex);
	}

}
