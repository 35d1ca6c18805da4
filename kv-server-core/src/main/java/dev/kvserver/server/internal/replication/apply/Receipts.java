package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.extensionpb.Receipt;

/**
 * The ids of the latest transactions that have succeeded, for clients that have lost a
 * response. The history cannot tell a client whether its transaction was applied: two
 * instances that add 1 to the same counter write the same bytes.
 * <p>
 * Each member applies all entries, so any of them can answer. This is not replicated
 * state. It is only in memory, and has no influence on what an entry does. So a receipt
 * also says how far back the records of this member reach. Thread-safe.
 */
public final class Receipts {

	/** Takes 384 KB. Clients ask right after a failover, during which nobody writes. */
	static final int MAX_COUNT = 1 << 14;

	private final Clock clock;

	/** The arrays are ring buffers, allocated on first use. Guarded by this. */
	private long[] ids = {};

	private long[] revisions = {};

	private long[] appliedNanos = {};

	private int next;

	/** The buffers have every id that was applied after this time. Guarded by this. */
	private long completeSinceNanos;

	/**
	 * Must be called after the state was loaded, since there are no receipts for the
	 * transactions in that state.
	 */
	Receipts(Clock clock) {
		this.clock = clock;
		this.completeSinceNanos = clock.nanoTime();
	}

	/** Creates the receipts of a state that has just been loaded. */
	public static Receipts create() {
		// Always the system clock, since clients compare this time with their own.
		return new Receipts(Clock.system());
	}

	/** Notes a success, before its revision is published. The id is not 0. */
	synchronized void add(long id, long revision) {
		if (this.ids.length == 0) {
			this.ids = new long[MAX_COUNT];
			this.revisions = new long[MAX_COUNT];
			this.appliedNanos = new long[MAX_COUNT];
		}
		if (this.ids[this.next] != 0) {
			this.completeSinceNanos = this.appliedNanos[this.next];
		}
		this.ids[this.next] = id;
		this.revisions[this.next] = revision;
		this.appliedNanos[this.next] = this.clock.nanoTime();
		this.next = (this.next + 1) % MAX_COUNT;
	}

	/** Looks up an id other than 0. That takes some microseconds. */
	public synchronized Receipt find(long id) {
		Receipt.Builder receipt = Receipt.newBuilder().setCoveredNanos(this.clock.nanoTime() - this.completeSinceNanos);
		for (int i = 0; i < this.ids.length; i++) {
			if (this.ids[i] == id) {
				return receipt.setRevision(this.revisions[i]).build();
			}
		}
		return receipt.build();
	}

}
