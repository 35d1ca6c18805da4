package dev.kvserver.server.internal.shared.options;

/** The parts of a {@link MemoryPlan}. Each exists once in a server. */
public enum MemoryShare {

	/**
	 * The index of the keys, leases, watchers, and data in memory. Writes are refused
	 * when it is full. What is free caches values.
	 */
	DATA,

	/** Responses that are being built or sent. Large ones wait. */
	RESPONSES,

	/** Large requests until they are processed. Further ones wait. */
	REQUESTS,

	/** Open connections, calls and watchers. Those that keep most are evicted. */
	OPEN,

	/** Requests that HTTP APIs, such as v2, are processing. Further ones wait. */
	HTTP_APIS,

	/**
	 * Large requests of the gateway whose clients have left. Further ones are refused.
	 */
	ABANDONED,

	/** Reads that wait for a thread. Further ones slow down their callers. */
	READS,

	/** Writes that wait for the log. Further ones are refused. */
	PROPOSALS,

	/** The copies of the batch that is being logged and applied. */
	BATCH,

	/** Recent events. Watchers get the others from the store. */
	EVENTS,

	/** Simple tokens. The oldest ones become invalid. */
	TOKENS,

	/** Compacted changes that are not archived yet; only with backups. */
	BACKUP,

	/** Like {@link #RESPONSES}, for the peer port. */
	PEER_RESPONSES,

	/** Like {@link #REQUESTS}, for the peer port. */
	PEER_REQUESTS,

	/** Like {@link #OPEN}, for the peer port. */
	PEER_OPEN,

	/** Entries of a cluster that are cached, not applied, or on their way to members. */
	REPLICATION,

	/**
	 * A quarter of the responses of both ports, for those that cannot wait, and a quarter
	 * of their requests, for callers without a login.
	 */
	RESERVE

}
