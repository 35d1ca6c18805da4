package dev.kvserver.raft.internal.peer;

import java.util.function.Predicate;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Drops chosen requests of the leader before a member receives them. */
public final class DroppedEntries implements ServerInterceptor {

	private volatile Predicate<AppendEntriesRequest> chosen = (request) -> false;

	/** Chooses the requests that are dropped from now on. */
	public void choose(Predicate<AppendEntriesRequest> value) {
		this.chosen = value;
	}

	@Override
	public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
			ServerCallHandler<Q, R> next) {
		// A call back carries responses, or the parts of a snapshot.
		if (!call.getMethodDescriptor().getFullMethodName().equals(PeerMethods.MESSAGES.getFullMethodName())) {
			return next.startCall(call, headers);
		}
		return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

			@Override
			public void onMessage(Q message) {
				if (isChosen((byte[]) message)) {
					call.request(1);
				}
				else {
					super.onMessage(message);
				}
			}

		};
	}

	private boolean isChosen(byte[] message) {
		try {
			return PeerMessage.kind(message) == MessageKind.APPEND
					&& this.chosen.test(PeerMessage.content(message, AppendEntriesRequest.parser()));
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalArgumentException(ex);
		}
	}

}
