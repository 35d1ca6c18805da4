package dev.kvserver.server.internal.store.mvcc.index;

/**
 * The number of keys that a branch had at the earlier revisions that were read last. Each
 * page of a list reports how many keys remain at the list's revision. Without these
 * numbers, each page would visit all keys that have changed since. Thread-safe.
 */
final class PastCounts {

	static final int UNKNOWN = -1;

	/** The number of lists that can be read at different revisions at the same time. */
	private static final int MAX_REVISIONS = 64;

	private static final long[] NONE = {};

	/** Pairs of a revision and its count, in a ring. */
	private long[] pairs = NONE;

	private int next;

	synchronized int at(long revision) {
		for (int i = 0; i < this.pairs.length; i += 2) {
			if (this.pairs[i] == revision) {
				return (int) this.pairs[i + 1];
			}
		}
		return UNKNOWN;
	}

	/** Remembers the count for a revision above 0. */
	synchronized void put(long revision, int count) {
		if (this.pairs.length == 0) {
			this.pairs = new long[2 * MAX_REVISIONS];
		}
		this.pairs[this.next] = revision;
		this.pairs[this.next + 1] = count;
		this.next = (this.next + 2) % this.pairs.length;
	}

}
