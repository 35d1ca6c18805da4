package dev.kvserver.raft.internal.peer;

import dev.kvserver.api.KvStore;
import io.grpc.Channel;

/**
 * A connection to the peer port of another replica, with the credentials of a member.
 * Calls fail at once if it cannot be opened. Thread-safe.
 */
public interface ReplicaLink extends AutoCloseable {

	/** How many bytes of responses a call receives before they are asked for. */
	int WINDOW_BYTES = 128 << 10;

	/** Returns the channel for any service of that port. */
	Channel channel();

	/** Returns the store of the replica, with all permissions. */
	KvStore store();

	/** Closes the connection. Calls in progress fail. */
	@Override
	void close();

}
