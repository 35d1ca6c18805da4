package dev.kvserver.raft.internal.forwarding;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * The member's side of the flow control for a {@link ForwardedCall} with one response.
 * The headers announce the response size, so that the replica can reserve memory before
 * reading. Until then, the response counts toward the member's budget for clients, not
 * toward the peer port's budget.
 */
final class ResponseSizeInterceptor implements ServerInterceptor {

	private static final Metadata.Key<String> SIZE = Metadata.Key.of("kv-size", Metadata.ASCII_STRING_MARSHALLER);

	/** Returns the size of the response in bytes, 0 if it is small. */
	static long size(Metadata headers) {
		String size = headers.get(SIZE);
		return (size != null) ? Long.parseLong(size) : 0;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!call.getMethodDescriptor().getType().serverSendsOneMessage()) {
			return next.startCall(call, headers);
		}
		Tracker tracker = new Tracker(CallMemoryTracker.CURRENT.get(), Context.current());
		return Contexts.interceptCall(Context.current().withValue(CallMemoryTracker.CURRENT, tracker),
				new SizeReportingCall<>(call), headers, next);
	}

	private static final class SizeReportingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

		SizeReportingCall(ServerCall<Q, A> call) {
			super(call);
		}

		@Override
		public void sendHeaders(Metadata headers) {
			// Headers are sent with the message. etcd's services set none themselves.
		}

		@Override
		public void sendMessage(A message) {
			Metadata headers = new Metadata();
			if (message instanceof MessageLite known && known.getSerializedSize() > ResponseMemory.FREE_BYTES) {
				headers.put(SIZE, Integer.toString(known.getSerializedSize()));
			}
			super.sendHeaders(headers);
			super.sendMessage(message);
		}

	}

	/**
	 * Holds a response's memory until the call's context is canceled, which the port does
	 * when the response has been sent or the call has failed.
	 */
	private static final class Tracker implements CallMemoryTracker {

		private final CallMemoryTracker port;

		private final Context context;

		Tracker(CallMemoryTracker port, Context context) {
			this.port = port;
			this.context = context;
		}

		@Override
		public void hold(ResponseMemory taken) {
			// Tells the port that this response has waited for memory.
			this.port.hold(ResponseMemory.uncounted(0));
			this.context.addListener((ended) -> taken.release(), Runnable::run);
		}

		@Override
		public MemoryAccount account() {
			return this.port.account();
		}

		@Override
		public CallMemory memory() {
			return this.port.memory();
		}

	}

}
