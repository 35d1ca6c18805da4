package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The memory that the HTTP/2 connections of a port share. Thread-safe.
 *
 * @param budget counts the memory that is used for clients
 * @param windows counts what flow-control windows allow in addition to 64 KB per
 * connection
 * @param requests counts large requests from parsing them until they are processed
 * @param strangerRequests the same for callers without a login, who must not delay users
 * @param turns has room for one connection, which may complete a request while the budget
 * is exhausted
 */
public record Http2Memory(MemoryBudget budget, MemoryBudget windows, MemoryBudget requests,
		MemoryBudget strangerRequests, MemoryBudget turns) {

	/**
	 * Creates the shared memory.
	 * @param budget counts the memory that is used for clients; a quarter of it is
	 * available for windows, and half as much in addition for parsed requests
	 */
	public Http2Memory(MemoryBudget budget) {
		this(budget, part(budget, 4), part(budget, 2), part(budget, 8), new MemoryBudget(1));
	}

	private static MemoryBudget part(MemoryBudget budget, int divisor) {
		return new MemoryBudget(Math.max(1, budget.bytesMax() / divisor));
	}

}
