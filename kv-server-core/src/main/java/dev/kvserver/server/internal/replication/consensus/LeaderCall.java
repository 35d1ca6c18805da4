package dev.kvserver.server.internal.replication.consensus;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;

import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.replicapb.MayStartRequest;

/**
 * The calls that only the leader can process, and that need no entry in the log. Other
 * members forward them ({@link Consensus#callLeader}). The response headers are empty.
 * The names of the constants are sent to other members, so they must not change.
 */
public enum LeaderCall {

	/** Renews a lease. */
	RENEW(LeaseKeepAliveRequest.getDefaultInstance(), LeaseKeepAliveResponse.getDefaultInstance()),
	/**
	 * Returns the remaining time to live of a lease. The response omits the lease's keys,
	 * since every member knows them.
	 */
	TIME_TO_LIVE(LeaseTimeToLiveRequest.getDefaultInstance(), LeaseTimeToLiveResponse.getDefaultInstance()),
	/**
	 * Checks whether enough members are running to allow a membership change.
	 */
	MAY_CHANGE_MEMBERS(InternalRaftRequest.getDefaultInstance(), EmptyResponse.getDefaultInstance()),
	/** Responds once the voters in Raft's configuration match the list of members. */
	AWAIT_VOTERS(Empty.getDefaultInstance(), Empty.getDefaultInstance()),

	/**
	 * Compares the hash of a member's data with the leader's hash. The leader raises the
	 * CORRUPT alarm if they differ. The request's header contains the member's id.
	 */
	COMPARE_HASH(HashKVResponse.getDefaultInstance(), EmptyResponse.getDefaultInstance()),
	/**
	 * Checks whether a member without a log may start. Fails with {@code MEMBER_EXIST} if
	 * that member has run before, which means that it has lost its log. If the member
	 * that receives the call is not the leader and has no log either, it returns
	 * {@code true}.
	 */
	MAY_START(MayStartRequest.getDefaultInstance(), BoolValue.getDefaultInstance()),
	/**
	 * Asks any member whether it could take over from a stalled member. The
	 * {@link Consensus} handles this call itself.
	 */
	IS_HEALTHY(Empty.getDefaultInstance(), BoolValue.getDefaultInstance()),

	/** Returns the time of day on the leader. */
	TIME(Empty.getDefaultInstance(), Timestamp.getDefaultInstance());

	@SuppressWarnings("ImmutableEnumChecker") // messages are immutable
	private final Message request;

	@SuppressWarnings("ImmutableEnumChecker") // messages are immutable
	private final Message response;

	LeaderCall(Message request, Message response) {
		this.request = request;
		this.response = response;
	}

	/**
	 * Parses a request.
	 * @param encoded the encoded message
	 * @return the request
	 * @throws InvalidProtocolBufferException if the message is invalid
	 */
	public Message request(byte[] encoded) throws InvalidProtocolBufferException {
		return this.request.getParserForType().parseFrom(encoded);
	}

	/** Returns a response in which no field is set. */
	public Message emptyResponse() {
		return this.response;
	}

	/**
	 * Parses a response.
	 * @param encoded the encoded message
	 * @return the response
	 * @throws InvalidProtocolBufferException if the message is invalid
	 */
	public Message response(byte[] encoded) throws InvalidProtocolBufferException {
		return this.response.getParserForType().parseFrom(encoded);
	}

}
