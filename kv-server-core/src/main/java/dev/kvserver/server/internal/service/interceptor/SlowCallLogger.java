package dev.kvserver.server.internal.service.interceptor;

import java.time.Duration;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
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

import dev.kvserver.server.internal.support.metrics.SlowRequests;

/**
 * Logs unary calls that take too long, with their requests but without values and
 * passwords.
 */
public final class SlowCallLogger implements ServerInterceptor {

	private final SlowRequests slow = new SlowRequests("request stats:");

	/**
	 * Creates the interceptor.
	 * @param limit the maximum duration of a call, above 0
	 */
	public SlowCallLogger(Duration limit) {
		this.slow.limit(limit);
	}

	/** The calls that were too slow. */
	public SlowRequests requests() {
		return this.slow;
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

			@Override
			public void onCancel() {
				timed.end();
				super.onCancel();
			}

		};
	}

	/** A call that keeps its request until it ends. */
	private static final class Timed<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private final SlowRequests slow;

		private long begin;

		/** The request, from its arrival until the end of the call. */
		private @Nullable Q request;

		private int responseBytes;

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
			this.responseBytes = size(message);
			super.sendMessage(message);
		}

		@Override
		public void close(Status status, Metadata trailers) {
			end();
			super.close(status, trailers);
		}

		/**
		 * A canceled call ends before its service closes it. If both happen at the same
		 * time, the call may be recorded twice.
		 */
		void end() {
			if (this.request != null) {
				this.slow.note(this, System.nanoTime() - this.begin);
				this.request = null;
			}
		}

		/** The text for the log, without values and passwords. */
		@Override
		public String toString() {
			Q known = this.request;
			return "client=" + getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) + " method="
					+ getMethodDescriptor().getFullMethodName()
					+ ((known instanceof Message message) ? RequestText.of(message) : "") + " request-size="
					+ size(known) + " response-size=" + this.responseBytes;
		}

		private static int size(@Nullable Object message) {
			return (message instanceof MessageLite known) ? known.getSerializedSize() : 0;
		}

	}

}
