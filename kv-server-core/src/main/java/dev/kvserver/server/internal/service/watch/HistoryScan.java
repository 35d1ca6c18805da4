package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

import static java.util.Objects.requireNonNull;

/**
 * One pass over all changes from a revision on, for any number of ranges. Each range
 * joins when the pass reaches its first revision. Loop thread.
 * <p>
 * A scan is the cheapest way to read changes, as long as enough of them are wanted. The
 * ranges pay for it with their events. When their credit is used up, the scan gives up,
 * and its chunks end before the revision that it was reading.
 */
final class HistoryScan {

	/** What a scan may read before it has found an event, in total and for each range. */
	private static final int CREDIT_BYTES = 32 << 10;

	private static final int CREDIT_BYTES_PER_RANGE = 2 << 10;

	private final StoreView view;

	private final EventHistory recent;

	private final ChunkLimits limits;

	private final PriorityQueue<Part> later = new PriorityQueue<>(Comparator.comparingLong((part) -> part.from));

	private final List<Part> joined = new ArrayList<>();

	private final RangeIndex<Part> ranges = new RangeIndex<>();

	/** The ranges that contain the current change. */
	private final List<Part> matching = new ArrayList<>();

	private final Consumer<Part> onMatch = this.matching::add;

	private final Part first;

	/**
	 * How many bytes may be read for each byte of events; 0 if the scan never gives up.
	 */
	private final long ratio;

	/** The last revision of the chunks, which is lowered when the scan ends. */
	private long last;

	private long revision;

	private int revisions;

	private int visited;

	private long visitedBytes;

	private long eventBytes;

	private boolean gaveUp;

	HistoryScan(StoreView view, EventHistory recent, ChunkLimits limits, Part first, long last, long ratio) {
		this.view = view;
		this.recent = recent;
		this.limits = limits;
		this.first = first;
		this.last = last;
		this.ratio = ratio;
	}

	/** Adds a range that takes part if the scan covers its first revision. */
	void offer(Part part) {
		if (part.from >= this.first.from) {
			this.later.add(part);
		}
	}

	/**
	 * Reads one chunk. Blocks on the disk.
	 * @return the parts that have taken part, each with another range
	 */
	List<Part> run() {
		join(this.first);
		long from = this.first.from;
		if (this.recent.contains(from)) {
			scanRecent(from);
		}
		else {
			this.view.history(new Revision(from, 0), this.last, this::scanned);
		}
		return this.joined;
	}

	/** Whether the events were not worth the scan. */
	boolean isSparse() {
		return this.gaveUp || this.visitedBytes > this.ratio * this.eventBytes;
	}

	/** The size of the changes that were read in vain. */
	long wastedBytes() {
		return Math.max(0, this.visitedBytes - this.eventBytes);
	}

	/** Returns the chunk of a part. It is empty if it ends before it begins. */
	HistoryChunk chunk(Part part) {
		while (!part.events.isEmpty() && part.events.getLast().revision() > this.last) {
			part.events.removeLast();
		}
		return new HistoryChunk(part.range, part.from, this.last, part.events, part.bytes);
	}

	private void join(Part part) {
		if (this.ranges.get(part.range) == null) {
			this.ranges.put(part.range, part);
			this.joined.add(part);
		}
	}

	private void scanRecent(long from) {
		for (long main = from; main <= this.last; main++) {
			if (!this.recent.contains(main)) {
				this.last = main - 1;
				return;
			}
			for (WatchEvent event : this.recent.at(main).events()) {
				if (!admit(main, event.sizeBytes())) {
					return;
				}
				if (match(event.key())) {
					add(event, event.sizeBytes());
				}
			}
		}
	}

	private boolean scanned(Revision at, boolean delete, byte[] stored) {
		long sizeBytes = WatchEvent.sizeBytes(stored.length);
		if (!admit(at.main(), sizeBytes)) {
			return false;
		}
		byte[] key = at.keyOf(stored);
		if (match(key)) {
			add(this.limits.event(at.main(), key, delete ? null : stored, this.eventBytes, this.view), sizeBytes);
		}
		return true;
	}

	/** Counts a change, unless it belongs to a later chunk. */
	private boolean admit(long main, long sizeBytes) {
		if (main != this.revision) {
			if (this.revisions >= this.limits.maxRevisions()
					|| this.limits.isReached(Math.max(this.visitedBytes, this.eventBytes), this.visited)) {
				this.last = main - 1;
				return false;
			}
			this.revision = main;
			this.revisions++;
			while (!this.later.isEmpty() && this.later.element().from <= main) {
				join(this.later.remove());
			}
		}
		if (this.ratio > 0 && (isOutOfCredit() || this.eventBytes > 2L * this.limits.maxBytes())) {
			this.gaveUp = true;
			this.last = main - 1;
			return false;
		}
		this.visited++;
		this.visitedBytes += sizeBytes;
		return true;
	}

	private boolean isOutOfCredit() {
		return this.visitedBytes > CREDIT_BYTES + (long) CREDIT_BYTES_PER_RANGE * this.joined.size()
				+ this.ratio * this.eventBytes;
	}

	private boolean match(byte[] key) {
		this.matching.clear();
		this.ranges.match(key, this.onMatch);
		return !this.matching.isEmpty();
	}

	private void add(WatchEvent event, long sizeBytes) {
		for (int i = 0; i < this.matching.size(); i++) {
			Part part = this.matching.get(i);
			part.events.add(event);
			part.bytes += sizeBytes;
			this.eventBytes += sizeBytes;
		}
	}

	/** A range with its events. */
	static final class Part {

		private final KeyRange range;

		private final long from;

		private final @Nullable Watcher watcher;

		private final List<WatchEvent> events = new ArrayList<>();

		private long bytes;

		/** Reads for a watcher, from its cursor. */
		Part(Watcher watcher) {
			this.range = watcher.range();
			this.from = watcher.cursor();
			this.watcher = watcher;
		}

		/** Reads all keys for the loop. */
		Part(long from) {
			this.range = KeyRange.all();
			this.from = from;
			this.watcher = null;
		}

		Watcher watcher() {
			return requireNonNull(this.watcher);
		}

	}

}
