package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.MemoryPlan;
import dev.kvserver.server.options.MemoryShare;

/**
 * The memory that the HTTP/2 connections of a port share. Requests have budgets of their
 * own, since they can wait for the memory of their responses. Thread-safe.
 *
 * @param budget counts responses
 * @param requests counts large requests until they are processed
 * @param strangerRequests the same for callers without a login, who must not delay users
 * @param objectBytesMax a request is refused if its objects need more, without its keys
 * and values
 */
public record Http2Memory(MemoryBudget budget, MemoryBudget requests, MemoryBudget strangerRequests,
		long objectBytesMax) {

	private static final long OBJECT_BYTES_MAX = 128 << 20;

	/**
	 * Creates the shared memory.
	 * @param budget counts responses
	 * @param requestBytes the limit for requests; those of strangers get a quarter of it
	 * in addition
	 * @param objectBytesMax the limit for the objects of one request
	 */
	public Http2Memory(MemoryBudget budget, long requestBytes, long objectBytesMax) {
		this(budget, new MemoryBudget(Math.max(1, requestBytes)), new MemoryBudget(Math.max(1, requestBytes / 4)),
				Math.min(objectBytesMax, OBJECT_BYTES_MAX));
	}

	/** Creates the memory of the client port, whose services also count responses. */
	public static Http2Memory ofClients(MemoryPlan plan, MemoryBudget responses) {
		return new Http2Memory(responses, plan.bytes(MemoryShare.REQUESTS), plan.bytes(MemoryShare.PROPOSALS));
	}

	/** Creates the memory of the peer port, which accepts the same requests. */
	public static Http2Memory ofPeers(MemoryPlan plan) {
		return new Http2Memory(new MemoryBudget(Math.max(1, plan.bytes(MemoryShare.PEER_RESPONSES))),
				plan.bytes(MemoryShare.PEER_REQUESTS), plan.bytes(MemoryShare.PROPOSALS));
	}

}
