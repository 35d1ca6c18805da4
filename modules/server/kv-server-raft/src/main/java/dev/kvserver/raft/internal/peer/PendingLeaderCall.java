package dev.kvserver.raft.internal.peer;

import java.util.Arrays;

import com.google.common.base.Enums;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;

/**
 * A pending call to the leader. The kinds of requests and errors are sent by their names.
 */
final class PendingLeaderCall implements PeerCallback {

	private final LeaderCall call;

	private final Completion completion;

	PendingLeaderCall(LeaderCall call, Completion completion) {
		this.call = call;
		this.completion = completion;
	}

	static Any request(LeaderCall call, Message request) {
		return Any.newBuilder().setTypeUrl(call.name()).setValue(request.toByteString()).build();
	}

	/** The message for a failed call. */
	static Any error(Throwable failure) {
		EtcdException error = (failure instanceof EtcdException known) ? known : EtcdError.STOPPED.exception();
		return Any.newBuilder()
			.setTypeUrl(error.error().name())
			.setValue(ByteString.copyFromUtf8(error.text()))
			.build();
	}

	@Override
	public void responded(byte[] message) {
		Message response;
		try {
			if (PeerMessage.kind(message) != MessageKind.RESPONSE) {
				Any error = PeerMessage.content(message, Any.parser());
				// An error of a later release keeps its text, with the code UNKNOWN.
				EtcdError known = Enums.getIfPresent(EtcdError.class, error.getTypeUrl()).or(EtcdError.UNKNOWN_METHOD);
				this.completion.failed(known.exception(error.getValue().toStringUtf8()));
				return;
			}
			response = this.call.response(Arrays.copyOfRange(message, PeerMessage.HEAD_BYTES, message.length));
		}
		catch (InvalidProtocolBufferException ex) {
			this.completion.failed(ex);
			return;
		}
		this.completion.done(response);
	}

	@Override
	public void failed(PeerException failure) {
		this.completion
			.failed((failure.isTimeout() ? EtcdError.TIMEOUT : EtcdError.TIMEOUT_CONNECTION_LOST).exception());
	}

}
