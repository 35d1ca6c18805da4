package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import org.jspecify.annotations.Nullable;

/**
 * Calls with a deadline and, if there is a user, with a token. If the server rejects the
 * token, it has not processed the call, so the call is repeated once with a new token.
 */
final class GrpcCalls {

	static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

	/** Makes a member without a leader fail the call instead of letting it wait. */
	static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

	private static final Duration RENEWAL_RESPONSE_TIMEOUT = Duration.ofSeconds(1);

	private final Channel channel;

	private final Duration timeout;

	private final @Nullable AuthTokens tokens;

	private final GrpcKeepAlives renewals;

	private final UnaryCall.@Nullable Retries retries;

	/**
	 * Creates it without a request.
	 * @param channel the channel
	 * @param timeout the timeout of a login, and of the first response to a watch
	 * @param user the user to log in, {@code null} for none
	 * @param password the password of the user
	 * @param retries how calls are repeated, {@code null} if that is left to the channel
	 */
	GrpcCalls(Channel channel, Duration timeout, @Nullable String user, String password,
			UnaryCall.@Nullable Retries retries) {
		this.retries = retries;
		this.channel = channel;
		this.timeout = timeout;
		this.tokens = (user != null) ? new AuthTokens(() -> login(user, password)) : null;
		this.renewals = new GrpcKeepAlives(channel, timeout, RENEWAL_RESPONSE_TIMEOUT, this.tokens);
	}

	private GrpcCalls(GrpcCalls calls, Channel channel) {
		this.channel = channel;
		this.timeout = calls.timeout;
		this.tokens = calls.tokens;
		this.renewals = calls.renewals;
		this.retries = calls.retries;
	}

	/** Adds the headers of a trace, except to logins and renewals, which are shared. */
	GrpcCalls traced(Metadata headers) {
		ClientInterceptor attach = MetadataUtils.newAttachHeadersInterceptor(headers);
		return new GrpcCalls(this, ClientInterceptors.intercept(this.channel, new ClientInterceptor() {

			@Override
			public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
					Channel next) {
				return attach.interceptCall(method, options.withOption(GrpcKvStore.TRACED, true), next);
			}

		}));
	}

	private CompletableFuture<String> login(String user, String password) {
		AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
		return send(AuthGrpc.getAuthenticateMethod(), request, deadline(this.timeout), AuthTokens.NONE)
			.thenApply(AuthenticateResponse::getToken);
	}

	<Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration limit) {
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

	CompletableFuture<LeaseKeepAliveResponse> renew(long lease) {
		return this.renewals.renew(lease);
	}

	KvStore.Watch watch(WatchCreateRequest request, KvStore.WatchListener listener) {
		GrpcWatch watch = new GrpcWatch(this.channel, request, listener, this.timeout, this.tokens);
		watch.open();
		return watch;
	}

	private <Q, R> CompletableFuture<R> send(MethodDescriptor<Q, R> method, Q request, Deadline deadline,
			String token) {
		return new UnaryCall<>(this.channel, method, request, deadline, token, this.retries).start();
	}

	static Metadata headers(String token) {
		Metadata headers = new Metadata();
		headers.put(HAS_LEADER, "true");
		if (!token.isEmpty()) {
			headers.put(TOKEN, token);
		}
		return headers;
	}

	private static Deadline deadline(Duration limit) {
		return Deadline.after(limit.toNanos(), TimeUnit.NANOSECONDS);
	}

}
