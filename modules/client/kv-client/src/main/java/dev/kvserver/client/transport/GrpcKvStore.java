package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Libraries;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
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
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import org.jspecify.annotations.Nullable;

/**
 * A store that calls an external KV Server or etcd over gRPC. It connects on the first
 * call, and reconnects when a connection is lost. A call waits for a connection until its
 * deadline.
 * <p>
 * If a server becomes unavailable, reads are retried. A write is only retried if it
 * cannot have taken effect: either it was not sent, or it was rejected by a learner or
 * for lack of a leader. This class does not resume watches; {@code KvClient} does.
 * <p>
 * If there has been no leader or no connection for most of a request timeout, further
 * calls fail at once instead of waiting. That lasts until the leader or the connection is
 * back.
 * <p>
 * In addition to the errors of {@link KvStore}, calls can fail with a
 * {@link dev.kvserver.api.KvTimeoutException} or a {@link KvUnavailableException}. Any
 * other error is a {@link dev.kvserver.api.KvException}.
 */
public final class GrpcKvStore implements KvStore, AutoCloseable {

	/**
	 * A call option for the channel's interceptors. It is {@code true} if the call
	 * already has a span from a client's {@link KvTracer}, so an interceptor need not
	 * create one.
	 */
	public static final CallOptions.Key<Boolean> TRACED = CallOptions.Key.createWithDefault("kv-traced", false);

	private static final Duration RENEWAL_RESPONSE_TIMEOUT = Duration.ofSeconds(1);

	private final ManagedChannel channel;

	/**
	 * The channel for calls. In a view from {@link #withTraceHeaders}, it wraps
	 * {@link #channel} to add the trace headers.
	 */
	private final Channel calls;

	private final Duration timeout;

	private final @Nullable AuthTokens tokens;

	private final GrpcKeepAlives renewals;

	private final UnaryCall.@Nullable Retries retries;

	/**
	 * Creates the store without sending a request.
	 * @param channel the channel
	 * @param timeout the timeout for a call, and for a watch's first response
	 * @param user the user to log in, {@code null} for none
	 * @param password the password of the user
	 * @param retries the retry policy, or {@code null} to leave retries to the channel
	 */
	GrpcKvStore(ManagedChannel channel, Duration timeout, @Nullable String user, String password,
			UnaryCall.@Nullable Retries retries) {
		this.retries = retries;
		this.channel = channel;
		this.calls = channel;
		this.timeout = timeout;
		this.tokens = (user != null) ? new AuthTokens(() -> Futures.detached(() -> login(user, password))) : null;
		this.renewals = new GrpcKeepAlives(channel, timeout, RENEWAL_RESPONSE_TIMEOUT, this.tokens);
	}

	private GrpcKvStore(GrpcKvStore store, Channel calls) {
		this.channel = store.channel;
		this.calls = calls;
		this.timeout = store.timeout;
		this.tokens = store.tokens;
		this.renewals = store.renewals;
		this.retries = store.retries;
	}

	/**
	 * Creates a view of this store. Calls through the view continue a trace, and have the
	 * {@link #TRACED} option set.
	 * @param headers the headers of the trace
	 * @return a view that shares the connections
	 */
	public KvStore withTraceHeaders(Metadata headers) {
		// Logins and lease renewals are shared with other callers, so they do not get the
		// trace headers.
		ClientInterceptor attach = MetadataUtils.newAttachHeadersInterceptor(headers);
		return new GrpcKvStore(this, ClientInterceptors.intercept(this.calls, new ClientInterceptor() {

			@Override
			public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
					Channel next) {
				return attach.interceptCall(method, options.withOption(TRACED, true), next);
			}

		}));
	}

	/**
	 * Creates a builder for a store.
	 * @param endpoints each as {@code host:port}, {@code http://host:port} or
	 * {@code https://host:port}; at least one. The default port is 2379
	 * @return a builder
	 * @throws IllegalArgumentException if an endpoint is invalid; the message names that
	 * endpoint
	 */
	public static GrpcKvStoreBuilder builder(List<String> endpoints) {
		return new GrpcKvStoreBuilder(endpoints);
	}

	/**
	 * Creates a store on an existing channel. The caller is responsible for configuring
	 * the channel's connections, credentials and retries.
	 * @param channel the channel, which is closed with the store
	 * @param requestTimeout the timeout of a call, above 0
	 * @return the store
	 */
	public static GrpcKvStore on(ManagedChannel channel, Duration requestTimeout) {
		Libraries.requireProtobuf();
		return new GrpcKvStore(channel, requestTimeout, null, "", null);
	}

	/**
	 * Returns the channel, which you can use to call the server's other services. The
	 * channel does not add an authentication token to calls.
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
		return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), this.timeout);
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return call(KVGrpc.getRangeMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return call(KVGrpc.getPutMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return call(KVGrpc.getDeleteRangeMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return call(KVGrpc.getTxnMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return call(KVGrpc.getCompactMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return call(LeaseGrpc.getLeaseGrantMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return call(LeaseGrpc.getLeaseRevokeMethod(), request, this.timeout);
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return this.renewals.renew(id);
	}

	@Override
	public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(long id) {
		return call(LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
				this.timeout);
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		GrpcWatch watch = new GrpcWatch(this.calls, request, listener, this.timeout, this.tokens);
		watch.open();
		return watch;
	}

	@Override
	public @Nullable ByteString get(String key, Duration limit) {
		RangeRequest request = Requests.range(Keys.of(key));
		RangeResponse response = BlockingCall.run(() -> call(KVGrpc.getRangeMethod(), request, limit));
		return (response.getKvsCount() > 0) ? response.getKvs(0).getValue() : null;
	}

	@Override
	public long put(String key, ByteString value, Duration limit) {
		return BlockingCall.run(() -> call(KVGrpc.getPutMethod(), Requests.put(Keys.of(key), value, 0), limit))
			.getHeader()
			.getRevision();
	}

	@Override
	public boolean delete(String key, Duration limit) {
		return BlockingCall.run(() -> call(KVGrpc.getDeleteRangeMethod(), Requests.delete(Keys.of(key)), limit))
			.getDeleted() > 0;
	}

	/**
	 * Closes the connections. Calls in progress fail. Closing again has no effect.
	 */
	@Override
	public void close() {
		this.channel.shutdownNow();
	}

	private CompletableFuture<String> login(String user, String password) {
		AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
		return send(AuthGrpc.getAuthenticateMethod(), request, deadline(this.timeout), AuthTokens.NONE)
			.thenApply(AuthenticateResponse::getToken);
	}

	/**
	 * Sends a request with a deadline. If a user is configured, the request carries a
	 * token. A request whose token is rejected has not been processed, so it is retried
	 * once with a new token.
	 */
	private <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration limit) {
		AuthTokens needed = this.tokens;
		Deadline deadline = deadline(limit);
		if (needed == null) {
			return send(method, request, deadline, AuthTokens.NONE);
		}
		CompletableFuture<R> response = needed.get().thenCompose((token) -> {
			CompletableFuture<R> first = send(method, request, deadline, token);
			return first.exceptionallyCompose((failure) -> {
				if (!CallFailures.isTokenRejection(Futures.unwrap(failure))) {
					return CompletableFuture.failedFuture(Futures.unwrap(failure));
				}
				needed.rejected(token);
				return needed.get().thenCompose((renewed) -> send(method, request, deadline, renewed));
			});
		});
		return new RequestTimeout(limit, false).withTimeout(response);
	}

	private <Q, R> CompletableFuture<R> send(MethodDescriptor<Q, R> method, Q request, Deadline deadline,
			String token) {
		return new UnaryCall<>(this.calls, method, request, deadline, token, this.retries).start();
	}

	private static Deadline deadline(Duration limit) {
		return Deadline.after(limit.toNanos(), TimeUnit.NANOSECONDS);
	}

}
