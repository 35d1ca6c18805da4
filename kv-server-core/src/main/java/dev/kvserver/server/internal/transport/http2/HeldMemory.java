package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * The memory that a connection uses for its client: requests that were not parsed yet,
 * and responses that were not sent yet. Confined to the connection's event loop.
 * <p>
 * A small amount is free, so that ordinary clients are not counted. The rest is taken
 * from the shared budget in steps. Unread responses never hold back other calls of the
 * connection, since those may belong to other clients of a proxy.
 * <p>
 * Incomplete requests alone can exhaust the budget. Then one connection at a time may
 * receive the rest of its oldest request, which releases memory when it completes.
 */
final class HeldMemory {

	private static final int FREE_BYTES = 16 << 10;

	private static final int STEP_BYTES = 16 << 10;

	/** A connection that has its turn may exceed a small budget by this much. */
	private static final int TURN_BYTES_MIN = 4 << 20;

	private final Http2Connection connection;

	private final MemoryBudget budget;

	private final MemoryBudget turns;

	private long held;

	/** Bytes taken from the budget. */
	private long taken;

	/** The part of the held memory that is used by requests. */
	private long requestBytes;

	/** Whether a callback is registered with the budget. */
	private boolean requested;

	private MemoryBudget.@Nullable Waiter room;

	private MemoryBudget.@Nullable Waiter nextTurn;

	/** Whether a window update is withheld from the client. */
	private boolean withholding;

	private Turn turn = Turn.NONE;

	HeldMemory(Http2Connection connection, Http2Memory memory) {
		this.connection = connection;
		this.budget = memory.budget();
		this.turns = memory.turns();
	}

	void addRequest(int bytes) {
		this.requestBytes += bytes;
		add(bytes);
		if (bytes < 0 && this.turn == Turn.TAKEN) {
			endTurn();
		}
		if (bytes < 0) {
			this.connection.streams().returnWindows();
		}
	}

	void add(int bytes) {
		this.held += bytes;
		if (this.held > FREE_BYTES + this.taken || this.taken > 0) {
			adjust();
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

	/** The bytes that requests use. */
	long requestBytes() {
		return this.requestBytes;
	}

	/** The bytes in use that are not taken from the budget. */
	long uncountedBytes() {
		return Math.max(0, this.held - this.taken);
	}

	/** Whether the connection uses any of the budget. */
	boolean isCounted() {
		return this.taken > 0;
	}

	/** Whether the memory of this connection blocks its client or others. */
	boolean isBlocking() {
		return this.withholding || this.budget.waiting() > 0;
	}

	/**
	 * Whether the client may receive a window update. If not, it is sent when memory is
	 * released. A client may continue as long as there is memory, since only complete
	 * requests release theirs.
	 */
	boolean isReceiving() {
		this.withholding = this.requestBytes > FREE_BYTES && this.budget.isUsedUp() && !mayExceed();
		if (this.withholding) {
			requestRoom();
		}
		return !this.withholding;
	}

	/** To complete its requests, one connection at a time may exceed the budget. */
	private boolean mayExceed() {
		long max = this.budget.bytesMax();
		return this.turn == Turn.TAKEN && this.budget.bytes() - max < Math.max(max / 2, TURN_BYTES_MIN);
	}

	/** Whether requests should be completed one at a time. */
	boolean isFull() {
		return this.requestBytes > FREE_BYTES
				&& (this.requestBytes > this.budget.bytesMax() / 2 || this.budget.isUsedUp());
	}

	boolean isWithholding() {
		return this.withholding;
	}

	private void requestRoom() {
		if (!this.requested) {
			this.requested = true;
			int bytes = (int) Math.min(STEP_BYTES, this.budget.bytesMax());
			this.room = this.budget.whenFree(bytes, () -> this.connection.worker().submit(new Room(bytes), 0));
		}
		if (this.turn == Turn.NONE) {
			this.turn = Turn.REQUESTED;
			this.nextTurn = this.turns.whenFree(1, () -> this.connection.worker().submit(new Next(), 0));
		}
	}

	private void beginTurn() {
		if (this.requestBytes <= FREE_BYTES) {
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

	/** Releases all memory. */
	void close() {
		if (this.room != null) {
			this.room.cancel();
		}
		if (this.nextTurn != null) {
			this.nextTurn.cancel();
		}
		this.requestBytes = 0;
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
			HeldMemory.this.connection.streams().returnWindows();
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
