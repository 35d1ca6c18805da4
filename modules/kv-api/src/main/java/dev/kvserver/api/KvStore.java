package dev.kvserver.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.text.Utf8;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A key-value store with etcd's API. Calls to an embedded server's store do not use the
 * network, but have the same checks, ordering and guarantees as calls over gRPC.
 * <p>
 * Thread-safe. The asynchronous methods do not block, except that a read may access the
 * disk. Stages that depend on the returned futures never run on a server thread, so those
 * stages may block. Futures can complete in a different order than the calls were made. A
 * future fails with an {@link EtcdException} for any etcd error. It fails with a
 * {@link KvOutageException} while the cluster's majority or the store's database is known
 * to be unavailable. The methods with a {@code timeout} block. When the timeout expires,
 * they throw a {@link KvTimeoutException}, and it is unknown whether a write was applied.
 */
public interface KvStore {

	/**
	 * Reads a range.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	CompletableFuture<RangeResponse> range(RangeRequest request);

	/**
	 * Sets a key.
	 * @param request etcd's request
	 * @return etcd's response, when the write is durable and visible
	 */
	CompletableFuture<PutResponse> put(PutRequest request);

	/**
	 * Deletes a range.
	 * @param request etcd's request
	 * @return etcd's response, when the write is durable and visible
	 */
	CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request);

	/**
	 * Runs a transaction.
	 * @param request etcd's request
	 * @return etcd's response, when its writes are durable and visible
	 */
	CompletableFuture<TxnResponse> txn(TxnRequest request);

	/**
	 * Compacts the history.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	CompletableFuture<CompactionResponse> compact(CompactionRequest request);

	/**
	 * Grants a lease.
	 * @param request etcd's request; with id 0, the server chooses one
	 * @return etcd's response
	 */
	CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request);

	/**
	 * Revokes a lease and deletes its keys.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request);

	/**
	 * Renews a lease once.
	 * @param id the lease id
	 * @return etcd's response; a time to live of 0 means that the lease does not exist
	 */
	CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id);

	/**
	 * Reads a lease's remaining and granted time to live, without renewing the lease.
	 * @param id the lease id
	 * @return etcd's response, in seconds and without keys; a time to live of -1 means
	 * that the lease does not exist
	 */
	CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(long id);

	/**
	 * Watches keys until the caller closes the watch or the server cancels it.
	 * @param request etcd's request
	 * @param listener receives the responses in order
	 * @return the watch
	 */
	Watch watch(WatchCreateRequest request, WatchListener listener);

	/**
	 * Reads one key.
	 * @param key the key, not empty
	 * @param timeout how long to wait
	 * @return its value, or {@code null} if the key does not exist
	 */
	default @Nullable ByteString get(String key, Duration timeout) {
		RangeRequest request = RangeRequest.newBuilder().setKey(Utf8.encode("key", key)).build();
		RangeResponse response = await(range(request), timeout);
		return (response.getKvsCount() > 0) ? response.getKvs(0).getValue() : null;
	}

	/**
	 * Sets one key.
	 * @param key the key, not empty
	 * @param value the value
	 * @param timeout how long to wait
	 * @return the revision of the write
	 */
	default long put(String key, ByteString value, Duration timeout) {
		PutRequest request = PutRequest.newBuilder().setKey(Utf8.encode("key", key)).setValue(value).build();
		return await(put(request), timeout).getHeader().getRevision();
	}

	/**
	 * Deletes one key.
	 * @param key the key, not empty
	 * @param timeout how long to wait
	 * @return whether it existed
	 */
	default boolean delete(String key, Duration timeout) {
		DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(Utf8.encode("key", key)).build();
		return await(deleteRange(request), timeout).getDeleted() > 0;
	}

	/**
	 * Blocks until the future that a call has returned is done.
	 * @param <T> the type of the response
	 * @param future the future
	 * @param timeout how long to wait at most, not negative
	 * @return the response
	 * @throws KvTimeoutException if there is no response in time
	 * @throws KvException if the thread is interrupted; its interrupt flag stays set
	 */
	static <T> T await(CompletableFuture<T> future, Duration timeout) {
		try {
			return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (TimeoutException ex) {
			throw new KvTimeoutException("No response within " + timeout.toMillis() + " ms");
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		catch (ExecutionException ex) {
			if (ex.getCause() instanceof RuntimeException failure) {
				throw failure;
			}
			throw new KvException(Status.Code.UNKNOWN, ex.getMessage(), ex.getCause());
		}
	}

	/** A running watch. */
	interface Watch extends AutoCloseable {

		/**
		 * Ends the watch. When this method has returned, the listener is not called
		 * again, but a call may still be in progress. Closing again has no effect.
		 */
		@Override
		void close();

		/**
		 * Must be called when the listener is ready again after
		 * {@link WatchListener#isReady()} has returned {@code false}. Can be called by
		 * any thread.
		 */
		default void ready() {
		}

	}

	/**
	 * Receives a watch's responses one at a time. The listener is never called on a
	 * server thread. If the listener blocks, only its own watch is delayed.
	 */
	@FunctionalInterface
	interface WatchListener {

		/**
		 * Called for each watch response. The first response has {@code created} set, and
		 * a response with {@code canceled} set is the last. A response with
		 * {@code fragment} set is continued by the next response. Responses are
		 * fragmented only if the request has set {@code fragment}. Without that flag, an
		 * embedded store cannot deliver a revision whose events take many megabytes. The
		 * store then cancels the watch as if that revision had been compacted.
		 * @param response the response
		 */
		void onResponse(WatchResponse response);

		/**
		 * Whether the listener can receive more responses. After this method returns
		 * {@code false}, only a few more responses are delivered until
		 * {@link Watch#ready()} is called. No event is lost.
		 * @return {@code true} unless the listener is behind
		 */
		default boolean isReady() {
			return true;
		}

		/**
		 * Called when the watch has ended without a last response, because the server is
		 * stopping or the connection was lost. The listener is not called again.
		 * @param cause the reason
		 */
		default void onEnded(RuntimeException cause) {
		}

	}

}
