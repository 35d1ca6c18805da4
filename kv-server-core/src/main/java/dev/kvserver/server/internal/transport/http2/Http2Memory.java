package dev.kvserver.server.internal.transport.http2;

import java.util.stream.Stream;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The memory that the HTTP/2 connections of a port share. Requests and responses have
 * separate budgets, since a request holds its memory while it waits for memory for its
 * response. Thread-safe.
 *
 * @param budget counts responses
 * @param requests counts large requests until they are processed
 * @param messages counts large messages on streaming calls while they are being received;
 * can be the same budget as {@code requests}
 * @param unauthenticatedRequests counts large requests and messages from unauthenticated
 * callers, so that these callers do not delay authenticated users
 * @param maxObjectBytes the maximum heap usage of a parsed request, excluding its keys
 * and values; larger requests are rejected
 */
public record Http2Memory(MemoryBudget budget, MemoryBudget requests, MemoryBudget messages,
		MemoryBudget unauthenticatedRequests, long maxObjectBytes) {

	private static final long MAX_OBJECT_BYTES = 128 << 20;

	/**
	 * Creates an instance in which requests and messages share one budget.
	 * @param budget counts responses
	 * @param requestBytes the limit for requests; unauthenticated clients get a separate
	 * budget of a quarter of this size
	 * @param maxObjectBytes the maximum heap usage of a parsed request
	 * @return the memory
	 */
	public static Http2Memory of(MemoryBudget budget, long requestBytes, long maxObjectBytes) {
		MemoryBudget requests = limit(requestBytes);
		return new Http2Memory(budget, requests, requests, limit(requestBytes / 4), maxObjectBytes);
	}

	/**
	 * Creates the memory of the client port, which shares the response budget with the
	 * services.
	 */
	public static Http2Memory ofClients(MemoryPlan plan, MemoryBudget responses) {
		return of(responses, plan.bytes(MemoryShare.REQUESTS), objectLimit(plan));
	}

	/**
	 * Creates the memory of the peer port. Requests and messages have separate budgets,
	 * because a forwarded write waits for the Raft message that carries its log entry.
	 * The write must not hold the memory that this message needs.
	 */
	public static Http2Memory ofPeers(MemoryPlan plan) {
		long bytes = plan.bytes(MemoryShare.PEER_REQUESTS);
		return new Http2Memory(limit(plan.bytes(MemoryShare.PEER_RESPONSES)), limit(bytes / 2), limit(bytes / 2),
				limit(bytes / 4), objectLimit(plan));
	}

	/** Returns the number of bytes that all large requests and messages use. */
	public long requestBytes() {
		return Stream.of(this.requests, this.messages, this.unauthenticatedRequests)
			.distinct()
			.mapToLong(MemoryBudget::bytes)
			.sum();
	}

	private static long objectLimit(MemoryPlan plan) {
		return Math.min(plan.bytes(MemoryShare.PROPOSALS), MAX_OBJECT_BYTES);
	}

	private static MemoryBudget limit(long bytes) {
		return new MemoryBudget(Math.max(1, bytes));
	}

}
