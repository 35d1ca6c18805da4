package dev.kvserver.raft.internal.log;

import java.util.ArrayList;
import java.util.List;

/**
 * Maps entries to records. Entries and records are numbered consecutively, except where
 * there are other records in between, so a few runs are sufficient:
 *
 * <pre>
 *   record  1 2 3 4 5  6      7 8      runs: entry 1 at record 1, entry 4 at record 7
 *   entry   1 2 3 4 5  (cut)  4 5
 * </pre>
 */
final class LogPositions {

	static final long NONE = 0;

	private final List<Run> runs = new ArrayList<>();

	private long firstIndex = 1;

	private long lastIndex;

	/** Adds a recorded entry, which follows the last one. */
	void add(long index, long record) {
		Run last = this.runs.isEmpty() ? null : this.runs.get(this.runs.size() - 1);
		if (last == null || last.record(index) != record) {
			this.runs.add(new Run(index, record));
		}
		if (this.runs.size() == 1 && this.lastIndex < this.firstIndex) {
			this.firstIndex = index;
		}
		this.lastIndex = index;
	}

	/** Removes all entries after an index. */
	void cut(long lastKept) {
		this.runs.removeIf((run) -> run.firstIndex > lastKept);
		this.lastIndex = lastKept;
		if (this.runs.isEmpty()) {
			// The earlier entries are in deleted files, if there were any.
			this.firstIndex = lastKept + 1;
		}
	}

	/** Removes all entries, and sets the index of the next one. */
	void reset(long nextIndex) {
		this.runs.clear();
		this.firstIndex = nextIndex;
		this.lastIndex = nextIndex - 1;
	}

	/** Removes the entries before an index, although their records may still exist. */
	void forget(long firstKept) {
		this.firstIndex = firstKept;
		while (this.runs.size() > 1 && this.runs.get(1).firstIndex <= firstKept) {
			this.runs.remove(0);
		}
	}

	boolean isEmpty() {
		return this.runs.isEmpty();
	}

	/** The record of an entry; {@link #NONE} if there is none. */
	long record(long index) {
		if (index <= this.lastIndex) {
			for (int i = this.runs.size() - 1; i >= 0; i--) {
				if (this.runs.get(i).firstIndex <= index) {
					return this.runs.get(i).record(index);
				}
			}
		}
		return NONE;
	}

	long firstIndex() {
		return this.firstIndex;
	}

	long lastIndex() {
		return this.lastIndex;
	}

	private record Run(long firstIndex, long firstRecord) {

		long record(long index) {
			return this.firstRecord + index - this.firstIndex;
		}

	}

}
