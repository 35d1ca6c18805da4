package dev.kvserver.server.internal.service.watch.grpc;

import dev.kvserver.proto.etcdserverpb.WatchRequest;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;

/**
 * A watch call that delegates to a call with a different response type.
 *
 * @param <A> the responses that this call takes
 * @param <D> the responses that its target takes
 */
abstract class ConvertingCall<A, D> extends SimpleForwardingServerCall<WatchRequest, A> {

	private final ServerCall<WatchRequest, D> target;

	private final MethodDescriptor<WatchRequest, A> method;

	@SuppressWarnings("unchecked") // the two methods that use the type are overridden
	ConvertingCall(ServerCall<WatchRequest, D> target, MethodDescriptor<WatchRequest, A> method) {
		super((ServerCall<WatchRequest, A>) target);
		this.target = target;
		this.method = method;
	}

	final void sendConverted(D response) {
		this.target.sendMessage(response);
	}

	@Override
	public abstract void sendMessage(A response);

	@Override
	public MethodDescriptor<WatchRequest, A> getMethodDescriptor() {
		return this.method;
	}

}
