package dev.kvserver.server.internal.transport.http2;

import java.util.stream.Stream;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The memory that the HTTP/2 connections of a port share. Requests have budgets of their
 * own, since they can wait for the memory of their responses. Thread-safe.
 *
 * @param budget counts responses
 * @param requests counts large requests until they are processed
 * @param messages counts the large messages of streams while they are received; can be
 * the same as the former
 * @param unauthenticatedRequests the same for callers without a login, who must not delay
 * users
 * @param maxObjectBytes a request is refused if its objects need more, without its keys
 * and values
 */
public record Http2Memory(MemoryBudget budget, MemoryBudget requests, MemoryBudget messages,
		MemoryBudget unauthenticatedRequests, long maxObjectBytes) {

	private static final long MAX_OBJECT_BYTES = 128 << 20;

	/**
	 * Creates memory with one budget for requests and messages.
	 * @param budget counts responses
	 * @param requestBytes the limit for requests; those of unauthenticated clients get a
	 * quarter of it in addition
	 * @param maxObjectBytes the limit for the objects of one request
	 * @return the memory
	 */
	public static Http2Memory of(MemoryBudget budget, long requestBytes, long maxObjectBytes) {
		MemoryBudget requests = limit(requestBytes);
		return new Http2Memory(budget, requests, requests, limit(requestBytes / 4), maxObjectBytes);
	}

	/** Creates the memory of the client port, whose services also count responses. */
	public static Http2Memory ofClients(MemoryPlan plan, MemoryBudget responses) {
		return of(responses, plan.bytes(MemoryShare.REQUESTS), objectLimit(plan));
	}

	/**
	 * Creates the memory of the peer port. A forwarded write waits for the message with
	 * its entry, so it must not hold the memory for that.
	 */
	public static Http2Memory ofPeers(MemoryPlan plan) {
		long bytes = plan.bytes(MemoryShare.PEER_REQUESTS);
		return new Http2Memory(limit(plan.bytes(MemoryShare.PEER_RESPONSES)), limit(bytes / 2), limit(bytes / 2),
				limit(bytes / 4), objectLimit(plan));
	}

	/** Returns what all large requests and messages use, in bytes. */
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
