package dev.kvserver.server.internal.transport.http2;

import java.util.ArrayDeque;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The memory that a connection uses for its client: requests that are incomplete or being
 * processed, and responses that were not sent yet. Confined to the connection's event
 * loop.
 * <p>
 * A small amount is free, so that ordinary clients are not counted. The rest is taken
 * from the shared budget in steps. A connection that uses half of the budget, or any of
 * it while it is exhausted, does not start further calls until some of its memory is
 * released.
 * <p>
 * Incomplete requests alone can exhaust the budget. Then one connection at a time may
 * receive the rest of its oldest request, which releases memory when it completes.
 */
final class HeldMemory {

	private static final int FREE_BYTES = 16 << 10;

	private static final int STEP_BYTES = 16 << 10;

	private final Http2Connection connection;

	private final MemoryBudget budget;

	private final MemoryBudget turns;

	private long held;

	/** Bytes taken from the budget. */
	private long taken;

	/** Streams with a complete request that wait for memory. */
	private final ArrayDeque<Http2Stream> waiting = new ArrayDeque<>(0);

	/** Whether a callback is registered with the budget. */
	private boolean requested;

	private boolean admitting;

	/** Whether a window update is withheld from the client. */
	private boolean withholding;

	private Turn turn = Turn.NONE;

	HeldMemory(Http2Connection connection, Http2Memory memory) {
		this.connection = connection;
		this.budget = memory.budget();
		this.turns = memory.turns();
	}

	void add(int bytes) {
		this.held += bytes;
		if (bytes < 0 && this.turn == Turn.TAKEN) {
			endTurn();
		}
		if (this.held > FREE_BYTES + this.taken || this.taken > 0) {
			adjust();
		}
		if (bytes < 0 && (this.withholding || !this.waiting.isEmpty() || this.connection.streams().isWithholding())) {
			admit();
		}
	}

	private void adjust() {
		long needed = Math.max(0, this.held - FREE_BYTES + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
		if (needed > this.taken) {
			this.budget.take(needed - this.taken);
			if (this.taken == 0) {
				this.connection.watchdog().watchProgress();
			}
			this.taken = needed;
		}
		else if (this.taken - needed > STEP_BYTES || this.held <= FREE_BYTES / 2) {
			long unused = this.taken - needed;
			// First, since a caller that waits for memory may run now.
			this.taken = needed;
			this.budget.release(unused);
		}
	}

	/** The bytes in use. */
	long held() {
		return this.held;
	}

	/** Whether the connection uses any of the budget. */
	boolean isCounted() {
		return this.taken > 0;
	}

	/** Whether other work waits for the budget. */
	boolean hasWaiters() {
		return this.budget.waiting() > 0;
	}

	/** Whether the memory of this connection blocks its client or others. */
	boolean isBlocking() {
		return this.withholding || hasWaiters();
	}

	/**
	 * Whether the client may receive a window update. If not, it is sent when memory is
	 * released. A client that has read all responses may continue as long as there is
	 * memory, since only complete requests release theirs.
	 */
	boolean isReceiving() {
		this.withholding = isThrottled() || (this.taken > 0 && isUsedUp() && !mayExceed());
		if (this.withholding) {
			requestRoom();
		}
		return !this.withholding;
	}

	/** To complete its requests, one connection at a time may use twice the budget. */
	private boolean mayExceed() {
		return this.turn == Turn.TAKEN && this.budget.bytes() < 2 * this.budget.bytesMax();
	}

	/** Whether requests should be completed one at a time. */
	boolean isFull() {
		return this.taken > 0 && (this.held > this.budget.bytesMax() / 2 || isUsedUp());
	}

	boolean isWithholding() {
		return this.withholding;
	}

	private boolean isUsedUp() {
		return this.budget.bytes() >= this.budget.bytesMax();
	}

	boolean isAdmitted(Http2Stream stream) {
		if (this.admitting || (this.waiting.isEmpty() && !isThrottled())) {
			return true;
		}
		this.waiting.add(stream);
		requestRoom();
		return false;
	}

	/**
	 * A client that has read all responses is not throttled, since only further responses
	 * release its memory.
	 */
	private boolean isThrottled() {
		return isFull() && this.connection.output().isWaiting();
	}

	/**
	 * Does not involve the budget if only this connection exceeds its share: then its own
	 * responses have to be sent first.
	 */
	private void requestRoom() {
		if (!this.requested && isUsedUp()) {
			this.requested = true;
			int bytes = (int) Math.min(STEP_BYTES, this.budget.bytesMax());
			this.budget.whenFree(bytes, () -> this.connection.worker().submit(new Room(bytes), 0));
		}
		if (this.turn == Turn.NONE && isUsedUp() && !isThrottled()) {
			this.turn = Turn.REQUESTED;
			this.turns.whenFree(1, () -> this.connection.worker().submit(new Next(), 0));
		}
	}

	private void beginTurn() {
		if (this.taken == 0) {
			endTurn();
			return;
		}
		this.turn = Turn.TAKEN;
		this.connection.streams().returnWindows();
	}

	private void endTurn() {
		this.turn = Turn.NONE;
		this.turns.release(1);
	}

	/** Starts one stream at a time, since each may use up the memory. */
	private void admit() {
		while (!this.admitting && !this.waiting.isEmpty()) {
			if (isThrottled()) {
				requestRoom();
				return;
			}
			Http2Stream next = this.waiting.remove();
			if (!next.isOver()) {
				this.admitting = true;
				try {
					next.fire(Http2Stream.Event.ADMITTED);
				}
				finally {
					this.admitting = false;
				}
			}
		}
		this.connection.streams().returnWindows();
	}

	/** Releases all memory. */
	void close() {
		this.waiting.clear();
		this.budget.release(this.taken);
		this.taken = 0;
		this.held = 0;
		if (this.turn == Turn.TAKEN) {
			endTurn();
		}
	}

	/** Whether the connection may receive data although the budget is exhausted. */
	private enum Turn {

		NONE, REQUESTED, TAKEN

	}

	/** Runs when no other connection has a turn. */
	private final class Next extends Handoff {

		@Override
		protected void run() {
			beginTurn();
		}

		@Override
		protected void onDropped() {
			HeldMemory.this.turns.release(1);
		}

		@Override
		protected void abort(Throwable failure) {
			HeldMemory.this.connection.abort(failure);
		}

	}

	/** Runs when the budget has room. */
	private final class Room extends Handoff {

		private final int bytes;

		Room(int bytes) {
			this.bytes = bytes;
		}

		@Override
		protected void run() {
			HeldMemory.this.requested = false;
			HeldMemory.this.budget.release(this.bytes);
			admit();
		}

		@Override
		protected void onDropped() {
			HeldMemory.this.budget.release(this.bytes);
		}

		@Override
		protected void abort(Throwable failure) {
			HeldMemory.this.connection.abort(failure);
		}

	}

}
