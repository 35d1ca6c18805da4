package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RemoteWatch;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchProgressRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A watch with its own stream. It requests one message at a time. While the listener is
 * not ready, the watch requests no messages, so further responses are held back on the
 * server.
 */
final class GrpcWatch implements RemoteWatch {

	private final Channel channel;

	private final WatchCreateRequest request;

	private final KvStore.WatchListener listener;

	private final Duration timeout;

	private final @Nullable AuthTokens tokens;

	/** Completes when the first response arrives or the watch ends. */
	private final CompletableFuture<?> responded = new CompletableFuture<>();

	/** Whether {@link #ready()} has to request the next message. */
	private final AtomicBoolean paused = new AtomicBoolean();

	/** Guarded by this. */
	private boolean closed;

	/** Set once, guarded by this. */
	private @Nullable ClientCall<WatchRequest, WatchResponse> call;

	/**
	 * Creates a watch, which is not open yet.
	 * @param channel the channel
	 * @param request the request
	 * @param listener receives the responses, and the failure that ends the watch
	 * @param timeout how long to wait for the first response
	 * @param tokens the source of tokens, {@code null} without a user
	 */
	GrpcWatch(Channel channel, WatchCreateRequest request, KvStore.WatchListener listener, Duration timeout,
			@Nullable AuthTokens tokens) {
		this.channel = channel;
		this.request = request;
		this.listener = listener;
		this.timeout = timeout;
		this.tokens = tokens;
	}

	/**
	 * Opens the stream. A stream has no deadline, so this method applies a timeout to the
	 * first response.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	void open() {
		this.responded.orTimeout(TimeUnit.NANOSECONDS.convert(this.timeout), TimeUnit.NANOSECONDS)
			.exceptionally((expired) -> {
				fail(new KvTimeoutException("No response to a watch within " + this.timeout.toMillis() + " ms"));
				return null;
			});
		AuthTokens needed = this.tokens;
		if (needed == null) {
			start(AuthTokens.NONE);
			return;
		}
		needed.get().whenComplete((token, failure) -> {
			if (token != null) {
				start(token);
			}
			else if (failure != null) {
				fail(Futures.unwrap(failure));
			}
		});
	}

	private void start(String token) {
		ClientCall<WatchRequest, WatchResponse> opened;
		synchronized (this) {
			if (this.closed) {
				return;
			}
			opened = this.channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withWaitForReady());
			opened.start(new ResponseListener(token), AuthTokens.headers(token));
			this.call = opened;
		}
		opened.request(1);
		opened.sendMessage(WatchRequest.newBuilder().setCreateRequest(this.request).build());
	}

	@Override
	public void ready() {
		if (this.paused.compareAndSet(true, false)) {
			request();
		}
	}

	/** Holds the lock while it sends, so that the call is not cancelled meanwhile. */
	@Override
	public synchronized void requestProgress() {
		if (!this.closed && this.call != null) {
			this.call.sendMessage(
					WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
		}
	}

	private void request() {
		ClientCall<WatchRequest, WatchResponse> open;
		synchronized (this) {
			open = this.call;
		}
		if (open != null) {
			open.request(1);
		}
	}

	private void fail(RuntimeException cause) {
		if (end()) {
			this.listener.onEnded(cause);
		}
	}

	@Override
	public void close() {
		end();
	}

	/** Returns {@code false} if the watch has already ended. */
	private boolean end() {
		ClientCall<WatchRequest, WatchResponse> open;
		synchronized (this) {
			if (this.closed) {
				return false;
			}
			this.closed = true;
			open = this.call;
		}
		this.responded.complete(null);
		if (open != null) {
			open.cancel("The watch was closed", null);
		}
		return true;
	}

	private synchronized boolean isClosed() {
		return this.closed;
	}

	private final class ResponseListener extends ClientCall.Listener<WatchResponse> {

		private final String token;

		ResponseListener(String token) {
			this.token = token;
		}

		@Override
		public void onMessage(WatchResponse response) {
			GrpcWatch.this.responded.complete(null);
			if (isClosed()) {
				return;
			}
			if (response.getCanceled()) {
				discardRejectedToken(CallFailures.ofCancelReason(response.getCancelReason()));
			}
			GrpcWatch.this.listener.onResponse(response);
			if (response.getCanceled()) {
				close();
			}
			else {
				requestNext();
			}
		}

		private void requestNext() {
			if (GrpcWatch.this.listener.isReady()) {
				request();
				return;
			}
			GrpcWatch.this.paused.set(true);
			if (GrpcWatch.this.listener.isReady()) {
				ready();
			}
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			Status end = status.isOk() ? Status.UNAVAILABLE.withDescription("The server has ended the watch") : status;
			RuntimeException cause = CallFailures.of(end);
			discardRejectedToken(cause);
			fail(cause);
		}

		private void discardRejectedToken(RuntimeException cause) {
			AuthTokens needed = GrpcWatch.this.tokens;
			if (needed != null && CallFailures.isTokenRejection(cause)) {
				needed.rejected(this.token);
			}
		}

	}

}
