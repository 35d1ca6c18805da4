package dev.kvserver.raft.internal.peer;

import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.MessageLite;

/** Sends messages to the member from which requests have arrived. */
interface PeerReplies {

	/**
	 * Sends a message. Can be called by any thread, and does not block. Has no effect if
	 * the call has ended.
	 */
	void send(MessageKind kind, long id, MessageLite content);

	/** Holds the last {@link MessageKind#TERM} of this stream, or 0 before the first. */
	AtomicLong proposalTerm();

}
