package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * A stand-in for a call, which asks interceptors what they would do with it. It reaches
 * no service, and does not affect the real call.
 *
 * @param <Q> the request
 * @param <A> the response
 */
final class DryRun<Q, A> extends SimpleForwardingServerCall<Q, A> {

	private final MethodDescriptor<Q, A> method;

	/** Creates a stand-in that appears as a call of the given method. */
	DryRun(ServerCall<Q, A> call, String fullMethodName) {
		super(call);
		this.method = call.getMethodDescriptor().toBuilder().setFullMethodName(fullMethodName).build();
	}

	/**
	 * Whether each interceptor passes this call on. Spring Security throws an exception
	 * instead, and a wrapper may close the call.
	 * @param condition must also hold, in the context that the interceptors have built
	 */
	boolean passes(List<ServerInterceptor> interceptors, Metadata headers, BooleanSupplier condition) {
		Metadata copy = new Metadata();
		copy.merge(headers);
		AtomicBoolean passed = new AtomicBoolean();
		ServerCallHandler<Q, A> handler = (allowed, shown) -> {
			passed.set(condition.getAsBoolean());
			return new ServerCall.Listener<>() {
			};
		};
		for (ServerInterceptor interceptor : interceptors.reversed()) {
			ServerCallHandler<Q, A> rest = handler;
			handler = (each, shown) -> interceptor.interceptCall(each, shown, rest);
		}
		handler.startCall(this, copy).onCancel();
		return passed.get();
	}

	@Override
	public MethodDescriptor<Q, A> getMethodDescriptor() {
		return this.method;
	}

	@Override
	public void close(Status status, Metadata trailers) {
		// The result of the dry run decides whether the real call is closed.
	}

}
