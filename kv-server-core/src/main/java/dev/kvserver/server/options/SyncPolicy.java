package dev.kvserver.server.options;

import java.time.Duration;

import dev.kvserver.api.internal.Checks;

/**
 * When writes are synced to the disk. With any policy, acknowledged writes survive when
 * the process is killed.
 */
public sealed interface SyncPolicy {

	/** Syncs before writes are acknowledged. */
	SyncPolicy ALWAYS = new Always();

	/** Lets the operating system decide when to flush writes to the disk. */
	SyncPolicy NEVER = new Never();

	/**
	 * Syncs before writes are acknowledged. Acknowledged writes survive a power failure.
	 */
	record Always() implements SyncPolicy {
	}

	/**
	 * Syncs shortly after writes were acknowledged. A power failure can lose the most
	 * recent writes, but no earlier ones.
	 *
	 * @param interval the maximum time until a write is synced; above 0, at most an hour
	 * @param maxWrites the maximum number of acknowledged writes that are not synced;
	 * above 0
	 */
	record Interval(Duration interval, int maxWrites) implements SyncPolicy {

		private static final Duration MAX_INTERVAL = Duration.ofHours(1);

		/**
		 * Checks the values.
		 */
		public Interval {
			Checks.require(!interval.isNegative() && !interval.isZero() && interval.compareTo(MAX_INTERVAL) <= 0,
					"interval", interval, "above 0, at most an hour");
			Checks.require(maxWrites > 0, "maxWrites", maxWrites, "above 0");
		}

	}

	/**
	 * Lets the operating system decide when to flush writes to the disk. A power failure
	 * can lose recent writes, and can damage the data so that the server does not start.
	 */
	record Never() implements SyncPolicy {
	}

}
