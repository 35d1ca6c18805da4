package dev.kvserver.server.internal.support.metrics;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Metrics of compactions.
 */
public final class CompactionMetrics {

	/** Removed revisions. */
	private final Counter keys = new Counter();

	/** How long the apply thread was busy with one step. */
	private final Histogram pauses = Histogram.ofMillis(1, 13);

	/** How long the apply thread was busy with all steps of one compaction. */
	private final Histogram indexPauses = Histogram.ofMillis(.5, 14);

	/** How long a compaction took from the first to the last step. */
	private final Histogram totals = Histogram.ofMillis(100, 14);

	/** When the last compaction ended, in seconds since 1970; 0 if there was none. */
	private final AtomicLong lastSeconds = new AtomicLong();

	public Counter keys() {
		return this.keys;
	}

	public Histogram pauses() {
		return this.pauses;
	}

	/**
	 * Records the end of a compaction.
	 * @param begin when its first step began, see {@link Histogram#begin()}
	 * @param busyNanos how long the steps took
	 */
	public void ended(long begin, long busyNanos) {
		this.totals.end(begin);
		this.indexPauses.observe(busyNanos);
		this.lastSeconds.set(Instant.now().getEpochSecond());
	}

	void register(MetricRegistry registry) {
		registry.counter("etcd_debugging_mvcc_db_compaction_keys_total", "Total number of db keys compacted.",
				this.keys);
		registry.gauge("etcd_debugging_mvcc_db_compaction_last",
				"The unix time of the last db compaction. Resets to 0 on start.", this.lastSeconds::get);
		registry.histogram("etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
				"Bucketed histogram of db compaction pause duration.", this.pauses);
		registry.histogram("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
				"Bucketed histogram of db compaction total duration.", this.totals);
		registry.histogram("etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
				"Bucketed histogram of index compaction pause duration.", this.indexPauses);
	}

}
