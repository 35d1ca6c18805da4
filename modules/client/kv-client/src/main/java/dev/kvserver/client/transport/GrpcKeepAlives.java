package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Renews all of a store's leases over one stream. The first renewal opens the stream. If
 * the stream ends, the next renewal opens a new one. Responses are matched to requests by
 * their order. That only works while no response is missing, so the stream is closed if a
 * response is late.
 * <p>
 * A server can disappear without closing its connections. Leases must survive that, but
 * could expire before the request times out. Therefore, if a stream does not respond for
 * some time, further requests use a new stream. The new stream goes to another member if
 * the client knows several addresses. Pending renewals are retried on the new stream, and
 * whichever response arrives first is used.
 */
final class GrpcKeepAlives {

	/** Requesting responses one by one would cost two thread switches for each. */
	private static final int READ_AHEAD = 1024;

	private final Channel channel;

	private final RequestTimeout timeouts;

	private final Duration responseTimeout;

	private final @Nullable AuthTokens tokens;

	/** The newest stream. Guarded by this. */
	private @Nullable Stream stream;

	/**
	 * Creates an instance without opening a stream.
	 * @param channel the channel
	 * @param timeout the request timeout
	 * @param responseTimeout how long to wait for a response before another stream is
	 * used
	 * @param tokens provides the user's tokens; {@code null} if there is no user
	 */
	GrpcKeepAlives(Channel channel, Duration timeout, Duration responseTimeout, @Nullable AuthTokens tokens) {
		this.channel = channel;
		this.timeouts = new RequestTimeout(timeout, false);
		this.responseTimeout = responseTimeout;
		this.tokens = tokens;
	}

	CompletableFuture<LeaseKeepAliveResponse> renew(long id) {
		return repeatIfSilent(id, renewOnce(id));
	}

	/**
	 * Repeats a late renewal, unless it is only waiting for its turn on a stream that
	 * responds. Repetitions would make that queue even longer.
	 */
	private CompletableFuture<LeaseKeepAliveResponse> repeatIfSilent(long id,
			CompletableFuture<LeaseKeepAliveResponse> renewal) {
		return renewal.copy()
			.orTimeout(this.responseTimeout.toNanos(), TimeUnit.NANOSECONDS)
			.exceptionallyCompose((failure) -> {
				if (!(failure instanceof TimeoutException)) {
					return renewal;
				}
				return isQueued(id) ? repeatIfSilent(id, renewal)
						: renewal.applyToEither(renewOnce(id), Function.identity());
			});
	}

	private synchronized boolean isQueued(long id) {
		return this.stream != null && this.stream.isQueued(id);
	}

	/**
	 * Sends a renewal. If the server rejects the token, this method gets a new token and
	 * retries the renewal on a new stream.
	 */
	private CompletableFuture<LeaseKeepAliveResponse> renewOnce(long id) {
		return send(id).exceptionallyCompose((failure) -> {
			RuntimeException cause = Futures.unwrap(failure);
			return (this.tokens != null && CallFailures.isTokenRejection(cause)) ? send(id)
					: CompletableFuture.failedFuture(cause);
		});
	}

	private CompletableFuture<LeaseKeepAliveResponse> send(long id) {
		AuthTokens needed = this.tokens;
		return (needed == null) ? stream(AuthTokens.NONE).renew(id)
				: needed.get().thenCompose((token) -> stream(token).renew(id));
	}

	private synchronized Stream stream(String token) {
		Stream open = this.stream;
		if (open == null || open.isEnded()) {
			open = new Stream(token);
			this.stream = open;
		}
		return open;
	}

	/** A stream with its pending requests. */
	private final class Stream extends ClientCall.Listener<LeaseKeepAliveResponse> {

		private final String token;

		private final ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;

		/** The pending renewals by lease id, in request order. Guarded by this. */
		private final Map<Long, Queue<CompletableFuture<LeaseKeepAliveResponse>>> pending = new HashMap<>();

		/**
		 * When the stream began to wait for the next response. Guarded by this.
		 */
		private long waitingSinceNanos;

		/**
		 * Why the stream accepts no more requests; {@code null} while it accepts them.
		 * Guarded by this.
		 */
		private @Nullable RuntimeException end;

		Stream(String token) {
			this.token = token;
			this.call = GrpcKeepAlives.this.channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(),
					CallOptions.DEFAULT.withWaitForReady());
			this.call.start(this, AuthTokens.headers(token));
			this.call.request(READ_AHEAD);
		}

		/** Whether the stream accepts no more requests. Responses may still arrive. */
		synchronized boolean isEnded() {
			if (this.end == null && !this.pending.isEmpty()
					&& System.nanoTime() - this.waitingSinceNanos >= GrpcKeepAlives.this.responseTimeout.toNanos()) {
				this.end = CallFailures
					.of(Status.UNAVAILABLE.withDescription("The server does not respond to renewals"));
			}
			return this.end != null;
		}

		synchronized boolean isQueued(long id) {
			return !isEnded() && this.pending.containsKey(id);
		}

		CompletableFuture<LeaseKeepAliveResponse> renew(long id) {
			CompletableFuture<LeaseKeepAliveResponse> renewal = new CompletableFuture<>();
			synchronized (this) {
				if (this.end != null) {
					return CompletableFuture.failedFuture(this.end);
				}
				if (this.pending.isEmpty()) {
					this.waitingSinceNanos = System.nanoTime();
				}
				this.pending.computeIfAbsent(id, (any) -> new ArrayDeque<>()).add(renewal);
				this.call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(id).build());
			}
			return GrpcKeepAlives.this.timeouts.withTimeout(renewal).whenComplete((response, failure) -> {
				if (failure != null) {
					cancel(Futures.unwrap(failure));
				}
			});
		}

		/**
		 * Cancels the call. The stream is marked as ended beforehand, since no request
		 * may be sent on a canceled call.
		 */
		private void cancel(RuntimeException cause) {
			synchronized (this) {
				this.end = cause;
			}
			this.call.cancel("A renewal has failed", cause);
		}

		@Override
		public void onMessage(LeaseKeepAliveResponse response) {
			this.call.request(1);
			CompletableFuture<LeaseKeepAliveResponse> renewal = take(response.getID());
			if (renewal != null) {
				renewal.complete(response);
			}
			if (isDrained()) {
				this.call.cancel("Another stream is used", null);
			}
		}

		private synchronized boolean isDrained() {
			return this.end != null && this.pending.isEmpty();
		}

		private synchronized @Nullable CompletableFuture<LeaseKeepAliveResponse> take(long id) {
			this.waitingSinceNanos = System.nanoTime();
			Queue<CompletableFuture<LeaseKeepAliveResponse>> waiting = this.pending.get(id);
			if (waiting == null) {
				return null;
			}
			CompletableFuture<LeaseKeepAliveResponse> first = waiting.poll();
			if (waiting.isEmpty()) {
				this.pending.remove(id);
			}
			return first;
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			RuntimeException cause = CallFailures
				.of(status.isOk() ? Status.UNAVAILABLE.withDescription("The server has closed the stream") : status);
			if (GrpcKeepAlives.this.tokens != null && CallFailures.isTokenRejection(cause)) {
				GrpcKeepAlives.this.tokens.rejected(this.token);
			}
			List<CompletableFuture<LeaseKeepAliveResponse>> failed = new ArrayList<>();
			synchronized (this) {
				this.end = cause;
				this.pending.values().forEach(failed::addAll);
				this.pending.clear();
			}
			failed.forEach((renewal) -> renewal.completeExceptionally(cause));
		}

	}

}
