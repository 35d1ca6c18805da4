package dev.kvserver.raft.internal;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import static org.assertj.core.api.Assertions.assertThat;

/** Fails each call whose responses are not protobuf messages, or lack its context. */
final class MessageCheck implements ServerInterceptor {

	private static final Context.Key<Object> CALL = Context.key("call");

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return Contexts.interceptCall(Context.current().withValue(CALL, call), new SimpleForwardingServerCall<>(call) {
			@Override
			public void sendMessage(A message) {
				assertThat(message).isInstanceOf(Message.class);
				assertThat(CALL.get()).isSameAs(call);
				super.sendMessage(message);
			}
		}, headers, next);
	}

}
