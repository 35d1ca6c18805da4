package dev.kvserver.raft.internal.peer;

import java.util.Arrays;

import com.google.common.base.Enums;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.replicapb.LeaderError;
import dev.kvserver.proto.replicapb.LeaderRequest;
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

	static LeaderRequest request(LeaderCall call, Message request) {
		return LeaderRequest.newBuilder().setCall(call.name()).setContent(request.toByteString()).build();
	}

	/** The message for a failed call. */
	static LeaderError error(Throwable failure) {
		EtcdException error = (failure instanceof EtcdException known) ? known : EtcdError.STOPPED.exception();
		return LeaderError.newBuilder().setName(error.error().name()).setText(error.text()).build();
	}

	@Override
	public void responded(byte[] message) {
		Message response;
		try {
			if (PeerMessage.kind(message) != MessageKind.RESPONSE) {
				LeaderError error = PeerMessage.content(message, LeaderError.parser());
				// An error of a later release keeps its text, with the code UNKNOWN.
				EtcdError known = Enums.getIfPresent(EtcdError.class, error.getName()).or(EtcdError.UNKNOWN_METHOD);
				this.completion.failed(known.exception(error.getText()));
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
