package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.extensionpb.Receipt;

/**
 * The ids of the latest successful transactions. A client that has lost a response can
 * look up its transaction here. The history cannot tell a client whether its transaction
 * was applied: two instances that add 1 to the same counter write the same bytes.
 * <p>
 * Each member applies all entries, so a client can ask any member. The receipts are not
 * replicated state: they are kept only in memory and never affect how an entry is
 * applied. A member may therefore lack older ids, so each receipt also says which period
 * this member's records cover. Thread-safe.
 */
public final class Receipts {

	/**
	 * The number of ids that are kept, which takes 384 KB. This many are enough: clients
	 * ask right after a failover, and nobody writes during the failover.
	 */
	static final int MAX_COUNT = 1 << 14;

	private final Clock clock;

	/** The arrays are ring buffers, allocated on first use. Guarded by this. */
	private long[] ids = {};

	private long[] revisions = {};

	private long[] appliedNanos = {};

	private int next;

	/**
	 * The buffers contain the id of every transaction that was applied after this time.
	 * Guarded by this.
	 */
	private long completeSinceNanos;

	/**
	 * Must be called after the state was loaded, since there are no receipts for the
	 * transactions in that state.
	 */
	Receipts(Clock clock) {
		this.clock = clock;
		this.completeSinceNanos = clock.nanoTime();
	}

	/** Creates the receipts for a state that has just been loaded. */
	public static Receipts create() {
		// Always use the system clock, since clients compare this time with their own.
		return new Receipts(Clock.system());
	}

	/**
	 * Records a successful transaction before its revision is published. The id must not
	 * be 0.
	 */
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

	/** Looks up an id other than 0. Takes a few microseconds. */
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
