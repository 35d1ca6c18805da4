package dev.kvserver.raft.internal.peer;

import io.grpc.Metadata;
import io.grpc.Status;

/**
 * A gRPC call between two members, with messages in both directions. Either member may
 * have opened it. Thread-safe; no method blocks.
 */
interface PeerCall {

	/**
	 * Sends a message.
	 * @param message the message
	 * @param direct whether the calling thread may write it, see {@link PeerOutput#send}
	 */
	void send(byte[] message, boolean direct);

	/**
	 * Whether the other member seems to be gone. Called repeatedly by one thread.
	 * @param nowNanos the current time
	 * @param limitNanos how long the other member may take to respond
	 */
	boolean isSilent(long nowNanos, long limitNanos);

	/** Ends the call, and notifies its listener. */
	void close();

	/** Receives the events of a call, on one thread at a time. May block. */
	interface Listener {

		/** The call is open. The headers describe the other member. */
		void accepted(Metadata headers);

		void received(byte[] message);

		/** Called last, even if no connection was possible. */
		void ended(Status status);

	}

}
