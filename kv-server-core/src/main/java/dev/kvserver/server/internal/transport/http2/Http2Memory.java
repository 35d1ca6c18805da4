package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The memory that the HTTP/2 connections of a port share. Thread-safe.
 *
 * @param budget counts the memory that is used for clients
 * @param windows counts what flow-control windows allow in addition to 64 KB per
 * connection
 * @param heads counts large metadata of open streams. A client can keep them open for any
 * time, so they do not use the budget
 * @param turns has room for one connection, which may complete a request while the budget
 * is exhausted
 */
public record Http2Memory(MemoryBudget budget, MemoryBudget windows, MemoryBudget heads, MemoryBudget turns) {

	/**
	 * Creates the shared memory.
	 * @param budget counts the memory that is used for clients; a quarter of it is
	 * available for windows, and as much in addition for metadata
	 */
	public Http2Memory(MemoryBudget budget) {
		this(budget, part(budget), part(budget), new MemoryBudget(1));
	}

	private static MemoryBudget part(MemoryBudget budget) {
		return new MemoryBudget(Math.max(1, budget.bytesMax() / 4));
	}

}
