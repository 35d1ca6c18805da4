package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The memory that the HTTP/2 connections of a port share. Requests have budgets of their
 * own, since they can wait for the memory of their responses. Thread-safe.
 *
 * @param budget counts responses
 * @param requests counts large requests until they are processed
 * @param strangerRequests the same for callers without a login, who must not delay users
 */
public record Http2Memory(MemoryBudget budget, MemoryBudget requests, MemoryBudget strangerRequests) {

	/**
	 * Creates the shared memory.
	 * @param budget counts responses
	 * @param requestBytes the limit for requests; those of strangers get a quarter of it
	 * in addition
	 */
	public Http2Memory(MemoryBudget budget, long requestBytes) {
		this(budget, new MemoryBudget(Math.max(1, requestBytes)), new MemoryBudget(Math.max(1, requestBytes / 4)));
	}

}
