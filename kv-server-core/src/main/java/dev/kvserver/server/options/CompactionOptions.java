package dev.kvserver.server.options;

import java.time.Duration;

/**
 * Options of compactions.
 *
 * @param policy which revisions are compacted automatically
 * @param batchLimit the number of revisions that are removed in one step; above 0
 * @param pause the pause after each step; at most an hour
 * @param early whether history is also compacted when it fills the quota or the heap. The
 * quota then only limits the current keys and values, the database is defragmented as
 * needed, and the alarm NOSPACE ends when there is space again
 */
public record CompactionOptions(CompactionPolicy policy, int batchLimit, Duration pause, boolean early) {

	private static final Duration PAUSE_MAX = Duration.ofHours(1);

	/** No automatic compaction; 1,000 revisions per batch, without pauses. */
	public static final CompactionOptions DEFAULTS = new CompactionOptions(new CompactionPolicy.None(), 1_000,
			Duration.ZERO, false);

	/**
	 * Checks the values.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public CompactionOptions {
		Checks.require(batchLimit > 0, "compaction.batchLimit", batchLimit, "above 0");
		Checks.require(!pause.isNegative() && pause.compareTo(PAUSE_MAX) <= 0, "compaction.pause", pause,
				"0 to an hour");
	}

	/** Returns a copy with another {@link #policy()}. */
	public CompactionOptions withPolicy(CompactionPolicy value) {
		return new CompactionOptions(value, this.batchLimit, this.pause, this.early);
	}

	/** Returns a copy with another {@link #batchLimit()}. */
	public CompactionOptions withBatchLimit(int value) {
		return new CompactionOptions(this.policy, value, this.pause, this.early);
	}

	/** Returns a copy with another {@link #pause()}. */
	public CompactionOptions withPause(Duration value) {
		return new CompactionOptions(this.policy, this.batchLimit, value, this.early);
	}

	/** Returns a copy with another {@link #early()}. */
	public CompactionOptions withEarly(boolean value) {
		return new CompactionOptions(this.policy, this.batchLimit, this.pause, value);
	}

}
