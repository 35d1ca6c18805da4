package dev.kvserver.client.internal.read;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/**
 * Reads keys within the namespace of a client. Requests have the request timeout.
 * Thread-safe; only the methods that return a response instead of a future block.
 */
public interface StoreReader {

	/**
	 * Reads a range in one request. Use {@link PagedRead} for a range of unknown size.
	 */
	CompletableFuture<RangeResponse> rangeAsync(RangeRequest request);

	/** Like {@link #rangeAsync}, but blocks. */
	default RangeResponse range(RangeRequest request) {
		return BlockingCall.run(() -> rangeAsync(request));
	}

	/**
	 * Reads or compares several keys as of one revision.
	 * @throws IllegalArgumentException if the transaction has a put or a deletion
	 */
	CompletableFuture<TxnResponse> readAsync(TxnRequest request);

	/** Like {@link #readAsync}, but blocks. */
	default TxnResponse read(TxnRequest request) {
		return BlockingCall.run(() -> readAsync(request));
	}

	/**
	 * Opens one stream of events, which ends with its connection. A {@code StoreWatcher}
	 * has watches that resume.
	 */
	KvStore.Watch stream(WatchCreateRequest request, KvStore.WatchListener listener);

	/**
	 * Reads the status of an external server. For an embedded server, the status is
	 * empty.
	 */
	CompletableFuture<StatusResponse> status();

	/**
	 * Whether the store is embedded. A serializable read then takes no round trip, so it
	 * is worth trying first even if its result may be stale.
	 */
	boolean isEmbedded();

	/** Returns a reader whose requests start no traces. */
	StoreReader background();

}
