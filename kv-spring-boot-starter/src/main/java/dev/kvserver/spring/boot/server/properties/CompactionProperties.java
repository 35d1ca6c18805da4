package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.support.OptionsMapper;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.convert.DurationUnit;

/**
 * Compaction properties of the embedded server.
 */
public class CompactionProperties {

	/**
	 * Automatic compaction mode (etcd: --auto-compaction-mode).
	 */
	private CompactionMode mode = CompactionMode.PERIODIC;

	/**
	 * History to keep (etcd: --auto-compaction-retention). A duration or a number of
	 * hours in mode 'periodic', a number of revisions in mode 'revision'. Less is kept if
	 * the quota or the heap runs short. Automatic compaction is disabled when 0, which is
	 * the default of etcd. Defaults to 1h, and to 5m with
	 * 'kv.server.store.jdbc.copy-dir'.
	 */
	private @Nullable String retention;

	/**
	 * Maximum number of revisions to remove in one batch (etcd:
	 * --compaction-batch-limit). Writes are processed between batches.
	 */
	private int batchLimit = 1000;

	/**
	 * Time to pause between two batches (etcd: --compaction-sleep-interval, with a
	 * default of 10ms).
	 */
	@DurationUnit(ChronoUnit.MILLIS)
	private Duration sleepInterval = Duration.ofMillis(0);

	public CompactionMode getMode() {
		return this.mode;
	}

	public void setMode(CompactionMode mode) {
		this.mode = mode;
	}

	public @Nullable String getRetention() {
		return this.retention;
	}

	public void setRetention(@Nullable String retention) {
		this.retention = retention;
	}

	public int getBatchLimit() {
		return this.batchLimit;
	}

	public void setBatchLimit(int batchLimit) {
		this.batchLimit = batchLimit;
	}

	public Duration getSleepInterval() {
		return this.sleepInterval;
	}

	public void setSleepInterval(Duration sleepInterval) {
		this.sleepInterval = sleepInterval;
	}

	void applyTo(KvServerOptions.Builder server) {
		// No heap limits the history of a copy, and each snapshot and start has all of
		// it.
		String byDefault = (server.build().store().copyDirectory() != null) ? "5m" : "1h";
		OptionsMapper.of("kv.server.compaction", server)
			.set("retention", Objects.requireNonNullElse(this.retention, byDefault),
					(options, value) -> options.compactionPolicy(policy(value)))
			.set("batch-limit", this.batchLimit, KvServerOptions.Builder::compactionBatchLimit)
			.set("sleep-interval", this.sleepInterval, KvServerOptions.Builder::compactionPause);
		server.earlyCompaction(!(server.build().compactionPolicy() instanceof CompactionPolicy.None));
	}

	private CompactionPolicy policy(String retention) {
		boolean revisions = this.mode == CompactionMode.REVISION;
		return CompactionPolicy.parse(retention, revisions, (duration) -> {
			if (revisions) {
				throw new IllegalArgumentException(
						"It must be a number of revisions when 'kv.server.compaction.mode' is 'revision'");
			}
			return DurationStyle.detectAndParse(duration);
		});
	}

	/** What automatic compaction keeps. */
	public enum CompactionMode {

		/** The history of a period of time. */
		PERIODIC,
		/** A number of revisions. */
		REVISION

	}

}
