package dev.kvserver.raft.internal.peer;

import com.google.protobuf.MessageLite;

/** Sends messages to the member from which requests have arrived. */
interface PeerReplies {

	/**
	 * Sends a message. Can be called by any thread, and does not block. Has no effect if
	 * the call has ended.
	 */
	void send(MessageKind kind, long id, MessageLite content);

}
