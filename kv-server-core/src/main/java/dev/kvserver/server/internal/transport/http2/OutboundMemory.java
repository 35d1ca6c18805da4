package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * Tracks the memory used by a connection's unsent responses. A small amount is not
 * counted, so that ordinary clients do not touch the shared budget. Anything above that
 * amount is taken from the budget in fixed increments. Confined to the connection's event
 * loop.
 */
final class OutboundMemory {

	private static final int FREE_BYTES = 16 << 10;

	private static final int STEP_BYTES = 16 << 10;

	private final MemoryBudget budget;

	private long held;

	/** Bytes taken from the budget. */
	private long taken;

	OutboundMemory(MemoryBudget budget) {
		this.budget = budget;
	}

	void add(int bytes) {
		this.held += bytes;
		long needed = Math.max(0, this.held - FREE_BYTES + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
		long more = needed - this.taken;
		if (more > 0) {
			this.taken = needed;
			this.budget.take(more);
		}
		else if (more < -STEP_BYTES || (more < 0 && this.held <= FREE_BYTES / 2)) {
			// Update the field first, since the release can run a waiting caller inline.
			this.taken = needed;
			this.budget.release(-more);
		}
	}

	/** The bytes in use that are not taken from the budget. */
	long uncountedBytes() {
		return Math.max(0, this.held - this.taken);
	}

}
