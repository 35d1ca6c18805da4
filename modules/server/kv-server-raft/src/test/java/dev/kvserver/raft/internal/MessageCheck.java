package dev.kvserver.raft.internal;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import static org.assertj.core.api.Assertions.assertThat;

/** Fails each call whose responses are not protobuf messages. */
final class MessageCheck implements ServerInterceptor {

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(new SimpleForwardingServerCall<>(call) {
			@Override
			public void sendMessage(A message) {
				assertThat(message).isInstanceOf(Message.class);
				super.sendMessage(message);
			}
		}, headers);
	}

}
