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
	 * @param budget counts responses; requests get half as much, and those of strangers
	 * an eighth
	 */
	public Http2Memory(MemoryBudget budget) {
		this(budget, part(budget, 2), part(budget, 8));
	}

	private static MemoryBudget part(MemoryBudget budget, int divisor) {
		return new MemoryBudget(Math.max(1, budget.bytesMax() / divisor));
	}

}
