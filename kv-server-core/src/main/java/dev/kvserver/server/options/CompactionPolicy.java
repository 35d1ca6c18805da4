package dev.kvserver.server.options;

import java.time.Duration;
import java.util.function.Function;

import dev.kvserver.api.internal.Checks;

/**
 * How much history automatic compaction keeps (etcd-contract section 6.9).
 */
public sealed interface CompactionPolicy {

	/**
	 * Parses a retention as etcd does. A period without a unit is in hours.
	 * @param retention the retention; empty or 0 disables automatic compaction
	 * @param revisions whether the retention is a number of revisions, not a period
	 * @param durations parses the retention if it is not a number. If revisions are kept,
	 * the nanoseconds of the result are their number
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
		// More hours than an int can hold are out of range as well.
		return new Periodic(number ? Duration.ofHours(Math.min(Long.parseLong(retention), Integer.MAX_VALUE))
				: durations.apply(retention));
	}

	/**
	 * Keeps the history of a period.
	 *
	 * @param retention the period, from a second to 100 years of 365 days
	 */
	record Periodic(Duration retention) implements CompactionPolicy {

		private static final Duration MIN = Duration.ofSeconds(1);

		private static final Duration MAX = Duration.ofDays(36_500);

		/**
		 * Checks the period.
		 */
		public Periodic {
			Checks.require(retention.compareTo(MIN) >= 0 && retention.compareTo(MAX) <= 0, "retention", retention,
					"a second to 100 years");
		}

	}

	/**
	 * Keeps a number of revisions.
	 *
	 * @param retention how many, above 0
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
