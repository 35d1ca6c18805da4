package dev.kvserver.raft.internal.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/** The kinds of messages between members, which are sent as numbers. */
enum MessageKind {

	/** The response to a request. */
	RESPONSE(0),
	/** The request has failed. */
	ERROR(1),
	/** Raft's requests. */
	APPEND(2, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance()),
	VOTE(3, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.getDefaultInstance()),
	TIMEOUT_NOW(4, TimeoutNowRequest.getDefaultInstance(), TimeoutNowResponse.getDefaultInstance()),
	READ_INDEX(5, ReadIndexRequest.getDefaultInstance(), ReadIndexResponse.getDefaultInstance()),
	INSTALL_SNAPSHOT(6, InstallSnapshotRequest.getDefaultInstance(), InstallSnapshotResponse.getDefaultInstance()),
	/**
	 * An entry for the log of the leader. There is only a response if the leader has not
	 * appended it.
	 */
	PROPOSAL(7),
	/** A call that only the leader can process. */
	ASK(8),
	/** A heartbeat with the committed index. There is no response. */
	COMMITTED(9),

	/**
	 * Tests the connection, and measures its delay.
	 */
	PROBE(10),

	/**
	 * Asks the sender of probes to open a connection for the requests of this member. The
	 * new call sends this message's ID back in a header.
	 */
	CALL_BACK(11),

	/**
	 * Like {@link #CALL_BACK}, but the new connection carries a snapshot from the sender
	 * of the probes.
	 */
	CALL_BACK_WITH_SNAPSHOT(12),

	/**
	 * The only term in which the following proposals of this stream may be appended. The
	 * sender therefore knows that a proposal is lost if it is not in the log when a later
	 * term begins. There is no response.
	 */
	TERM(13);

	private static final MessageKind[] KINDS = values();

	private final byte number;

	@SuppressWarnings("ImmutableEnumChecker") // messages are immutable
	private final Message request;

	@SuppressWarnings("ImmutableEnumChecker") // messages are immutable
	private final Message response;

	MessageKind(int number) {
		this(number, Empty.getDefaultInstance(), Empty.getDefaultInstance());
	}

	MessageKind(int number, Message request, Message response) {
		this.number = (byte) number;
		this.request = request;
		this.response = response;
	}

	/** The kind of one of Raft's requests. */
	static MessageKind of(Object request) {
		for (MessageKind kind : KINDS) {
			if (kind.request.getClass() == request.getClass()) {
				return kind;
			}
		}
		throw new IllegalArgumentException("request: " + request.getClass() + " (expected: one of Raft's)");
	}

	/**
	 * The kind with a number; {@code null} if it is unknown, for example because it
	 * belongs to a newer version.
	 */
	static @Nullable MessageKind of(byte number) {
		for (MessageKind kind : KINDS) {
			if (kind.number == number) {
				return kind;
			}
		}
		return null;
	}

	byte number() {
		return this.number;
	}

	Parser<? extends Message> responses() {
		return this.response.getParserForType();
	}

}
