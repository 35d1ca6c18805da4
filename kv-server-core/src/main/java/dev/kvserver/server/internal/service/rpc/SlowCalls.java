package dev.kvserver.server.internal.service.rpc;

import java.time.Duration;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.support.metrics.SlowRequests;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Logs unary calls that take too long, with their requests but without values and
 * passwords.
 */
public final class SlowCalls implements ServerInterceptor {

	private final SlowRequests slow = new SlowRequests("request stats:");

	/**
	 * Creates the interceptor.
	 * @param limit the maximum duration of a call, above 0
	 */
	public SlowCalls(Duration limit) {
		this.slow.limit(limit);
	}

	/**
	 * Reports the end of a call that did not pass any interceptor. Any thread.
	 * @param call an object with a text as from {@link #describe}, which is only used if
	 * the call took too long
	 * @param nanos the duration in nanoseconds
	 */
	public void ended(Object call, long nanos) {
		this.slow.note(call, nanos);
	}

	/**
	 * Describes a call for the log.
	 * @param client the address of the client
	 * @param method the full name of the method
	 * @param request the request, {@code null} if none was received
	 * @param response the response, {@code null} if there is none
	 * @return the text, without values and passwords
	 */
	public static String describe(@Nullable Object client, String method, @Nullable Object request,
			@Nullable Object response) {
		return "client=" + client + " method=" + method
				+ ((request instanceof Message known) ? AuditText.of(known) : "") + " request-size=" + size(request)
				+ " response-size=" + size(response);
	}

	private static int size(@Nullable Object message) {
		return (message instanceof MessageLite known) ? known.getSerializedSize() : 0;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
			return next.startCall(call, headers);
		}
		Timed<Q, A> timed = new Timed<>(call, this.slow);
		return new SimpleForwardingServerCallListener<>(next.startCall(timed, headers)) {

			@Override
			public void onMessage(Q message) {
				timed.begin(message);
				super.onMessage(message);
			}

		};
	}

	/** A call that keeps its request and response until it ends. */
	private static final class Timed<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private final SlowRequests slow;

		private long begin;

		private @Nullable Q request;

		private @Nullable A response;

		Timed(ServerCall<Q, A> call, SlowRequests slow) {
			super(call);
			this.slow = slow;
		}

		void begin(Q message) {
			this.request = message;
			this.begin = System.nanoTime();
		}

		@Override
		public void sendMessage(A message) {
			this.response = message;
			super.sendMessage(message);
		}

		@Override
		public void close(Status status, Metadata trailers) {
			if (this.request != null) {
				this.slow.note(this, System.nanoTime() - this.begin);
			}
			super.close(status, trailers);
		}

		/** The text for the log. */
		@Override
		public String toString() {
			return describe(getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
					getMethodDescriptor().getFullMethodName(), this.request, this.response);
		}

	}

}
