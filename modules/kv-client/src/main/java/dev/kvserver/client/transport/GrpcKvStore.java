package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * The store of an external KV Server or etcd, over gRPC. It connects with the first call,
 * and reconnects when a connection is lost. Calls wait for a connection until their
 * deadline. Reads are retried when a server becomes unavailable, writes only if they were
 * not sent, or were refused for lack of a leader. When there has been no leader or no
 * connection for most of a request timeout, calls fail at once until that ends. Watches
 * are not resumed; {@code KvClient} does that.
 * <p>
 * In addition to the errors of {@link KvStore}, calls fail with a
 * {@link dev.kvserver.api.KvTimeoutException} or a {@link KvUnavailableException}, and
 * with a {@link dev.kvserver.api.KvException} for other errors.
 */
public final class GrpcKvStore implements KvStore, AutoCloseable {

	/**
	 * An option of calls, for interceptors of the channel. It is {@code true} if the call
	 * has a span from the {@link KvTracer} of a client, and needs no other.
	 */
	public static final CallOptions.Key<Boolean> TRACED = CallOptions.Key.createWithDefault("kv-traced", false);

	private final ManagedChannel channel;

	private final GrpcCalls calls;

	private final Duration timeout;

	GrpcKvStore(ManagedChannel channel, Duration timeout, GrpcCalls calls) {
		this.channel = channel;
		this.timeout = timeout;
		this.calls = calls;
	}

	/**
	 * Creates a view of this store whose calls continue a trace, and are {@link #TRACED}.
	 * @param headers the headers of the trace
	 * @return a view that shares the connections
	 */
	public KvStore withTraceHeaders(Metadata headers) {
		return new GrpcKvStore(this.channel, this.timeout, this.calls.traced(headers));
	}

	/**
	 * Creates a builder for a store.
	 * @param endpoints each as {@code host:port}, {@code http://host:port} or
	 * {@code https://host:port}; at least one. Without a port it is 2379
	 * @return a builder
	 * @throws IllegalArgumentException if one is not an endpoint; the message contains it
	 */
	public static GrpcKvStoreBuilder builder(List<String> endpoints) {
		return new GrpcKvStoreBuilder(endpoints);
	}

	/**
	 * Creates a store on a channel whose connections, credentials and retries the caller
	 * has set up.
	 * @param channel the channel, which is closed with the store
	 * @param requestTimeout the timeout of a call, above 0
	 * @return the store
	 */
	public static GrpcKvStore on(ManagedChannel channel, Duration requestTimeout) {
		return new GrpcKvStore(channel, requestTimeout, new GrpcCalls(channel, requestTimeout, null, "", null));
	}

	/**
	 * The channel, for other services of the server. It does not add a token to calls.
	 * @return the channel, open until {@link #close()}
	 */
	public Channel channel() {
		return this.channel;
	}

	/**
	 * Asks one of the servers for its status, such as its size and quota. Does not block.
	 * @return the response; fails with a {@code KvException}, at the latest after the
	 * request timeout
	 */
	public CompletableFuture<StatusResponse> status() {
		return this.calls.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), this.timeout);
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return this.calls.call(KVGrpc.getRangeMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return this.calls.call(KVGrpc.getPutMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return this.calls.call(KVGrpc.getDeleteRangeMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return this.calls.call(KVGrpc.getTxnMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return this.calls.call(KVGrpc.getCompactMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return this.calls.call(LeaseGrpc.getLeaseGrantMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return this.calls.call(LeaseGrpc.getLeaseRevokeMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return this.calls.renew(id);
	}

	@Override
	public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(long id) {
		return this.calls.call(LeaseGrpc.getLeaseTimeToLiveMethod(),
				LeaseTimeToLiveRequest.newBuilder().setID(id).build(), this.timeout);
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.calls.watch(request, listener);
	}

	@Override
	public @Nullable ByteString get(String key, Duration limit) {
		RangeRequest request = Requests.range(Keys.of(key));
		RangeResponse response = BlockingCall.run(() -> this.calls.call(KVGrpc.getRangeMethod(), request, limit));
		return (response.getKvsCount() > 0) ? response.getKvs(0).getValue() : null;
	}

	@Override
	public long put(String key, ByteString value, Duration limit) {
		return BlockingCall
			.run(() -> this.calls.call(KVGrpc.getPutMethod(), Requests.put(Keys.of(key), value, 0), limit))
			.getHeader()
			.getRevision();
	}

	@Override
	public boolean delete(String key, Duration limit) {
		return BlockingCall
			.run(() -> this.calls.call(KVGrpc.getDeleteRangeMethod(), Requests.delete(Keys.of(key)), limit))
			.getDeleted() > 0;
	}

	/**
	 * Closes the connections. Calls in progress fail. Closing again has no effect.
	 */
	@Override
	public void close() {
		this.channel.shutdownNow();
	}

}
