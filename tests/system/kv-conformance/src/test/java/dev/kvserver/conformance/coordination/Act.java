package dev.kvserver.conformance.coordination;

import dev.kvserver.proto.v3electionpb.LeaderKey;
import org.jspecify.annotations.Nullable;

/**
 * A step in a history of elections and locks. Steps with a client use a connection of
 * that client and may take long.
 */
sealed interface Act {

	/** Grants a lease. */
	record Grant(long lease) implements Act {

	}

	/** Revokes a lease, which has the same effect as its expiry. */
	record Revoke(long lease) implements Act {

	}

	/** Acquires a lock. */
	record Lock(int client, String name, long lease) implements Act {

	}

	/** Deletes the key of a lock. */
	record Unlock(String key) implements Act {

	}

	/** Campaigns in an election. */
	record Campaign(int client, String name, long lease, String value) implements Act {

	}

	/** Sets the value of a leader. Without a leader, this is an error. */
	record Proclaim(@Nullable LeaderKey leader, String value) implements Act {

	}

	/** Resigns from an election. Without a leader, this is an error. */
	record Resign(@Nullable LeaderKey leader) implements Act {

	}

	/** Reads the leader. */
	record Leader(String name) implements Act {

	}

	/** Observes the leaders. */
	record Observe(int client, String name) implements Act {

	}

	/** Cancels the running call of a client. */
	record Cancel(int client) implements Act {

	}

	/** Closes the connection of a client with a running call. */
	record Drop(int client) implements Act {

	}

}
