package dev.kvserver.server.internal.service.watch;

import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Caches the latest consecutive revisions, so that watchers that are slightly behind do
 * not have to read the store. The cache is limited by event count and by size. The newest
 * revision may exceed the event limit, but not the size limit.
 *
 * <pre>
 *   7 8 9 10   append(11) -> 8 9 10 11     (with a limit of 4 events)
 *              append(13) -> 13            (12 is missing, so older ones are dropped)
 * </pre>
 */
final class EventHistory {

	private final int maxEvents;

	private final long maxBytes;

	/**
	 * A ring buffer whose length is a power of two. Revision {@code r} is stored at index
	 * {@code r % length}.
	 */
	private @Nullable RevisionEvents[] ring = new RevisionEvents[64];

	private long first = 1;

	/** The newest cached revision, or {@code first - 1} if the cache is empty. */
	private long last;

	private int events;

	private long bytes;

	EventHistory(int maxEvents, long maxBytes) {
		this.maxEvents = maxEvents;
		this.maxBytes = maxBytes;
	}

	void append(RevisionEvents next) {
		if (next.revision() != this.last + 1) {
			Arrays.fill(this.ring, null);
			this.first = next.revision();
			this.events = 0;
			this.bytes = 0;
		}
		this.last = next.revision();
		if (this.last - this.first >= this.ring.length) {
			grow();
		}
		this.ring[place(this.last)] = next;
		this.events += next.events().size();
		this.bytes += next.sizeBytes();
		dropOldest();
	}

	private void dropOldest() {
		while (this.bytes > this.maxBytes || (this.first < this.last && this.events > this.maxEvents)) {
			drop(this.first);
			this.first++;
		}
	}

	/** Whether all revisions from this one to the newest are available. */
	boolean contains(long revision) {
		return this.first <= revision && revision <= this.last;
	}

	/** Returns the event of a change, or {@code null} if it is not cached. */
	@Nullable WatchEvent find(long revision, long sub, byte[] key) {
		List<WatchEvent> all = contains(revision) ? at(revision).events() : List.of();
		// A revision that was read at its own compaction can lack earlier changes.
		return (sub < all.size() && Arrays.equals(all.get((int) sub).key(), key)) ? all.get((int) sub) : null;
	}

	private void drop(long revision) {
		RevisionEvents gone = at(revision);
		this.ring[place(revision)] = null;
		this.events -= gone.events().size();
		this.bytes -= gone.sizeBytes();
	}

	/** Returns a revision for which {@link #contains} is true. */
	RevisionEvents at(long revision) {
		RevisionEvents events = this.ring[place(revision)];
		if (events == null) {
			throw new IllegalStateException(
					"revision: " + revision + " (expected: " + this.first + " to " + this.last + " without a gap)");
		}
		return events;
	}

	private int place(long revision) {
		return (int) revision & (this.ring.length - 1);
	}

	private void grow() {
		@Nullable RevisionEvents[] old = this.ring;
		this.ring = new RevisionEvents[2 * old.length];
		for (long revision = this.first; revision < this.last; revision++) {
			this.ring[place(revision)] = old[(int) revision & (old.length - 1)];
		}
	}

}
