package dev.kvserver.backup.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

import dev.kvserver.server.internal.shared.backup.TimedPosition;

/**
 * The segments of a timeline. Steady writes give millions of them in a year, so each
 * method lists them again, and keeps only what it needs. A listing has no order. All
 * methods block.
 */
final class Segments {

	/** The most runs that one listing adds, at about 160 bytes each. */
	private static final int MAX_NEW_RUNS = 150_000;

	private final Repository repository;

	private final String timeline;

	Segments(Repository repository, String timeline) {
		this.repository = repository;
		this.timeline = timeline;
	}

	/** Passes each segment and its size in bytes to a visitor. */
	void forEach(ObjLongConsumer<BackupObject> visitor) {
		this.repository.forEachObject(this.timeline + BackupObject.SEGMENTS, visitor);
	}

	/**
	 * Returns the segments that follow an index, up to the first one that is missing.
	 * <p>
	 * Members can upload overlapping segments, and the manifest that arrives last need
	 * not be the one that reaches furthest. The segments are therefore selected backward,
	 * starting with the last one. In this example, a former leader's segment 10-14 is not
	 * used:
	 *
	 * <pre>
	 *   0-10, 10-14, 10-17, 17-20   gives   0-10, 10-17, 17-20
	 * </pre>
	 * @param lastIndex segments that begin later are left out
	 */
	List<Sized> after(long index, long lastIndex) {
		NavigableMap<Long, Sized> byEnd = new TreeMap<>();
		forEach((segment, bytes) -> {
			if (segment.index() > Math.max(index, segment.afterIndex()) && segment.afterIndex() <= lastIndex) {
				byEnd.merge(segment.index(), new Sized(segment, bytes),
						(one, other) -> (BackupObject.BY_INDEX.compare(one.segment, other.segment) > 0) ? one : other);
			}
		});
		Deque<Sized> line = new ArrayDeque<>();
		long begin = Long.MAX_VALUE;
		for (var last = byEnd.lastEntry(); last != null; last = byEnd.floorEntry(begin)) {
			if (last.getKey() != begin) {
				line.clear();
			}
			line.addFirst(last.getValue());
			begin = last.getValue().segment.afterIndex();
		}
		return (begin <= index) ? List.copyOf(line) : List.of();
	}

	/** Returns the stretches in which no change is missing, in order. */
	List<Run> runs() {
		return runs(MAX_NEW_RUNS);
	}

	/**
	 * Joins neighbors as they are listed. A directory is listed in random order, so many
	 * neighbors only meet late. If there are too many runs in the meantime, the highest
	 * ones are left to a further listing.
	 */
	List<Run> runs(int maxNewRuns) {
		NavigableMap<Long, Run> runs = new TreeMap<>();
		for (long from = 0; from != Long.MAX_VALUE;) {
			from = addRuns(runs, from, runs.size() + maxNewRuns);
		}
		return List.copyOf(runs.values());
	}

	/** Returns the index at which the next listing continues. */
	private long addRuns(NavigableMap<Long, Run> runs, long from, int maxRuns) {
		long[] end = { Long.MAX_VALUE };
		forEach((segment, bytes) -> {
			if (segment.afterIndex() >= from && segment.afterIndex() < Math.min(end[0], segment.index())) {
				join(runs, new Run(segment.afterIndex(), segment.end()));
				if (runs.size() > maxRuns) {
					end[0] = runs.pollLastEntry().getKey();
				}
			}
		});
		return end[0];
	}

	private static void join(NavigableMap<Long, Run> runs, Run added) {
		Run run = added;
		for (var near = runs.floorEntry(run.index()); near != null
				&& near.getValue().index() >= run.afterIndex; near = runs.floorEntry(run.index())) {
			Run other = near.getValue();
			runs.remove(other.afterIndex);
			run = new Run(Math.min(run.afterIndex, other.afterIndex),
					(other.index() > run.index()) ? other.end : run.end);
		}
		runs.put(run.afterIndex, run);
	}

	/** A segment and the size of its object. */
	record Sized(BackupObject segment, long sizeBytes) {
	}

	/**
	 * Segments without a gap between them.
	 *
	 * @param afterIndex the index after which the first one begins
	 * @param end the end of the last one
	 */
	record Run(long afterIndex, TimedPosition end) {

		long index() {
			return this.end.position().index();
		}

	}

}
