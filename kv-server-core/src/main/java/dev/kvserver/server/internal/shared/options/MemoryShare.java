package dev.kvserver.server.internal.shared.options;

/** The parts of a {@link MemoryPlan}. Each exists once in a server. */
public enum MemoryShare {

	/**
	 * The index of the keys, leases, watchers, and data in memory. Writes are rejected
	 * when this share is full. Its free space is used to cache values.
	 */
	DATA,

	/** Responses that are being built or sent. Large ones wait. */
	RESPONSES,

	/** Large requests until they are processed. Further ones wait. */
	REQUESTS,

	/** Open connections, calls and watchers. The largest consumers are evicted. */
	OPEN,

	/** Requests that HTTP APIs, such as v2, are processing. Further ones wait. */
	HTTP_APIS,

	/**
	 * Large gateway requests whose clients have disconnected. Further requests are
	 * rejected.
	 */
	ABANDONED,

	/** Reads that wait for a thread. Further ones slow down their callers. */
	READS,

	/** Writes that wait for the log. Further writes are rejected. */
	PROPOSALS,

	/** The copies of the batch that is being logged and applied. */
	BATCH,

	/** Recent events. Watchers read older events from the store. */
	EVENTS,

	/** Simple tokens. The oldest ones become invalid. */
	TOKENS,

	/** Like {@link #RESPONSES}, for the peer port. */
	PEER_RESPONSES,

	/** Like {@link #REQUESTS}, for the peer port. */
	PEER_REQUESTS,

	/** Like {@link #OPEN}, for the peer port. */
	PEER_OPEN,

	/** Log entries that are cached, not yet applied, or in flight to other members. */
	REPLICATION,

	/**
	 * A quarter of both ports' response shares, for responses that cannot wait, plus a
	 * quarter of their request shares, for unauthenticated callers.
	 */
	RESERVE

}
