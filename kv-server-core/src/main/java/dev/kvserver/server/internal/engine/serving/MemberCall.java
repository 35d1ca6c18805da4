package dev.kvserver.server.internal.engine.serving;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that this server makes itself. Its futures fail with a
 * {@link KvException}, and do not depend on the caller's gRPC context.
 *
 * @param <Q> the request
 * @param <A> the response
 * @param method the method
 * @param request the request
 * @param headers creates the metadata of an attempt
 * @param timeout how long a member may take
 */
public record MemberCall<Q, A>(MethodDescriptor<Q, A> method, Q request, Supplier<Metadata> headers, Duration timeout) {

	public CompletableFuture<A> send(Channel channel) {
		Response<A> response = new Response<>();
		Context.ROOT.run(() -> {
			ClientCall<Q, A> call = channel.newCall(this.method,
					CallOptions.DEFAULT.withDeadlineAfter(this.timeout.toNanos(), TimeUnit.NANOSECONDS));
			call.start(response, this.headers.get());
			call.request(1);
			call.sendMessage(this.request);
			call.halfClose();
		});
		return response.result;
	}

	private static final class Response<A> extends ClientCall.Listener<A> {

		private final CompletableFuture<A> result = new CompletableFuture<>();

		private @Nullable A message;

		@Override
		public void onMessage(A received) {
			this.message = received;
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			if (status.isOk() && this.message != null) {
				this.result.complete(this.message);
			}
			else {
				this.result.completeExceptionally(failure(status));
			}
		}

		private static KvException failure(Status status) {
			if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
				return EtcdError.TIMEOUT.exception();
			}
			for (EtcdError error : EtcdError.values()) {
				if (error.text().equals(status.getDescription())) {
					return error.exception();
				}
			}
			return KvException.of(status);
		}

	}

}
