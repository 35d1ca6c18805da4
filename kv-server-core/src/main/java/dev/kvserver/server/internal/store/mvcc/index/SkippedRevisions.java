package dev.kvserver.server.internal.store.mvcc.index;

import java.util.List;
import java.util.stream.Stream;

/**
 * The revisions that a store has skipped without compacting its history. The store has
 * never issued them, so a client that knows one has followed a history that is lost.
 *
 * <pre>
 *   1 . . . 50 51 52 . . . 90 91     has the skips 1 to 50, and 52 to 90
 * </pre>
 *
 * @param skips the skips in ascending order, none of which ends below the compact
 * revision
 */
public record SkippedRevisions(List<Skip> skips) {

	public static final SkippedRevisions NONE = new SkippedRevisions(List.of());

	/** Returns the revision after the latest skip, -1 if there is none. */
	public long end() {
		return this.skips.isEmpty() ? -1 : this.skips.getLast().next();
	}

	/** Returns a copy with a further skip. */
	public SkippedRevisions plus(long last, long next) {
		return new SkippedRevisions(Stream.concat(this.skips.stream(), Stream.of(new Skip(last, next))).toList());
	}

	/** Returns the skips that are left after a compaction. */
	public SkippedRevisions compactedAt(long revision) {
		return new SkippedRevisions(this.skips.stream().filter((skip) -> skip.next() >= revision).toList());
	}

	/** Returns the given revision if it was not skipped, and the next one otherwise. */
	public long ceiling(long revision) {
		for (int i = this.skips.size() - 1; i >= 0 && revision < this.skips.get(i).next(); i--) {
			if (revision > this.skips.get(i).last()) {
				return this.skips.get(i).next();
			}
		}
		return revision;
	}

	/**
	 * Whether a watcher with this start revision has seen a revision that was skipped.
	 * The first revision of a skip is fine, since it follows one that the store has.
	 */
	public boolean isLost(long startRevision) {
		return ceiling(startRevision) > startRevision && ceiling(startRevision - 1) > startRevision;
	}

	/**
	 * Returns where a watcher with this start revision begins. The skip of an empty store
	 * counts as a compaction, but has removed nothing that a watcher could miss.
	 */
	public long firstToWatch(long startRevision) {
		return (beganEmpty() && startRevision <= 2) ? this.skips.getFirst().next() : startRevision;
	}

	/** Whether the only compaction so far is the skip of the empty store. */
	public boolean beganEmpty() {
		return !this.skips.isEmpty() && this.skips.getFirst().last() == 1;
	}

	/** Goes back from a revision that the store has, and counts each skip as one step. */
	public long before(long from, long steps) {
		long revision = from - steps;
		for (Skip skip : this.skips.reversed()) {
			if (revision < skip.next() && skip.next() <= from) {
				revision -= skip.next() - skip.last() - 1;
			}
		}
		return revision;
	}

	/**
	 * Returns the revision that a client means if it has subtracted from a later one. A
	 * revision that was skipped counts back from the end of its skip.
	 */
	public long countedBack(long revision) {
		long end = ceiling(revision);
		return before(end, end - revision);
	}

	/** Counts the revisions after one, up to another, without those that were skipped. */
	public long count(long after, long last) {
		long count = Math.max(0, last - after);
		for (Skip skip : this.skips) {
			count -= Math.max(0, Math.min(last, skip.next() - 1) - Math.max(after, skip.last()));
		}
		return count;
	}

	/**
	 * The revisions between two that the store has.
	 *
	 * @param last the revision before the skip
	 * @param next the revision after it, which has no changes
	 */
	public record Skip(long last, long next) {
	}

}
