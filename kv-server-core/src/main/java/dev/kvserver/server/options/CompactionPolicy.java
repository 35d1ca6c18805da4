package dev.kvserver.server.options;

import java.time.Duration;
import java.util.function.Function;

import dev.kvserver.api.internal.Checks;

/**
 * How much history automatic compaction keeps.
 */
public sealed interface CompactionPolicy {

	/**
	 * Returns the policy that applies if the application has not set a retention. The
	 * policy keeps one hour of history, and compacts nothing while the history is smaller
	 * than 16 MB, so that the watchers of a quiet store can always resume. With a copy
	 * directory, the policy keeps only five minutes. In that setup the heap does not
	 * limit the history, and every snapshot and every startup has to process all of it.
	 * @param store the location of the data
	 * @return the policy
	 */
	static CompactionPolicy standard(StoreOptions store) {
		Duration retention = (store.copyDirectory() != null) ? Duration.ofMinutes(5) : Duration.ofHours(1);
		return new Periodic(retention, Periodic.STANDARD_MIN_HISTORY_BYTES);
	}

	/**
	 * Parses a retention as etcd does. A period without a unit is in hours.
	 * @param retention the retention; empty or 0 disables automatic compaction
	 * @param revisions whether the retention is a number of revisions, not a period
	 * @param durations parses the retention if it is not a number. If {@code revisions}
	 * is {@code true}, the parsed duration in nanoseconds is used as the number of
	 * revisions
	 * @return the policy
	 * @throws IllegalArgumentException if the retention is out of range
	 */
	static CompactionPolicy parse(String retention, boolean revisions, Function<String, Duration> durations) {
		if (retention.isEmpty() || retention.equals("0")) {
			return new None();
		}
		boolean number = retention.matches("\\d{1,18}");
		if (revisions) {
			return new Revisions(number ? Long.parseLong(retention) : durations.apply(retention).toNanos());
		}
		// Cap the hours to avoid an overflow. The capped value is still rejected as out
		// of range.
		return new Periodic(number ? Duration.ofHours(Math.min(Long.parseLong(retention), Integer.MAX_VALUE))
				: durations.apply(retention));
	}

	/**
	 * Keeps the history for a fixed period.
	 *
	 * @param retention the period, from one second to 100 years (36,500 days)
	 * @param minHistoryBytes the total stored size that old values and deletions must
	 * reach before periodic compaction removes any of them; 0 or more
	 */
	record Periodic(Duration retention, long minHistoryBytes) implements CompactionPolicy {

		private static final long STANDARD_MIN_HISTORY_BYTES = 16 << 20;

		private static final Duration MIN = Duration.ofSeconds(1);

		private static final Duration MAX = Duration.ofDays(36_500);

		/**
		 * Checks the period and the size.
		 */
		public Periodic {
			Checks.require(retention.compareTo(MIN) >= 0 && retention.compareTo(MAX) <= 0, "retention", retention,
					"a second to 100 years");
			Checks.require(minHistoryBytes >= 0, "minHistoryBytes", minHistoryBytes, "0 or more");
		}

		/**
		 * Creates a policy that compacts a history of any size, as etcd does.
		 * @param retention the period
		 */
		public Periodic(Duration retention) {
			this(retention, 0);
		}

	}

	/**
	 * Keeps a number of revisions.
	 *
	 * @param retention the number of revisions to keep; above 0
	 */
	record Revisions(long retention) implements CompactionPolicy {

		/**
		 * Checks the number.
		 */
		public Revisions {
			Checks.require(retention > 0, "retention", retention, "above 0");
		}

	}

	/** Disables automatic compaction. */
	record None() implements CompactionPolicy {
	}

}
