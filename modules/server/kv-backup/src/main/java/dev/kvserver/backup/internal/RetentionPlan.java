package dev.kvserver.backup.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import com.google.common.collect.Comparators;

/**
 * The backups that one retention pass deletes. A restore within the retention period
 * needs nothing before the last snapshot that is older than this period. For snapshots
 * older than a day, one per day is enough, since the segments can restore any point in
 * time between them. The verified snapshot and the segments after it are always kept.
 * <p>
 * A clock that jumps forward would make all backups look old at once. The snapshot times
 * and the current time are therefore treated as a series of clock readings, and a
 * snapshot's age excludes the longest step between the readings that follow it. A single
 * jump thus adds nothing to the age, however long the clock stays wrong, and whichever
 * process or member reads the clock:
 *
 * <pre>
 *   day of the reading   1   2   3   33   34 (now)
 *   age in days          3   2   1    0
 * </pre>
 *
 * Other steps are also excluded if they are too long to occur on a running server. To
 * guard against many small jumps, a pass deletes at most twice as much as is added
 * between two passes.
 *
 * @param timelines the ancestors to delete, oldest first, so that an interruption leaves
 * no orphan
 * @param snapshots the snapshots to delete from this server's timeline
 */
record RetentionPlan(List<Manifest> timelines, List<BackupObject> snapshots) {

	static final Duration DAY = Duration.ofDays(1);

	/** The maximum total number of timelines and snapshots that one pass deletes. */
	private static final int MAX_DELETED = 2;

	/**
	 * Creates the plan for a timeline and its ancestors, which are given oldest first.
	 * @param window how far back a restore must be possible
	 * @param maxStep an upper bound for the time between two snapshots of a running
	 * server
	 */
	static RetentionPlan of(List<Manifest> ancestors, Manifest own, Instant now, Duration window, Duration maxStep) {
		Manifest.Verified verified = own.verified();
		if (verified == null) {
			return new RetentionPlan(List.of(), List.of());
		}
		List<BackupObject> all = new ArrayList<>();
		ancestors.forEach((each) -> all.addAll(each.snapshots()));
		all.addAll(own.snapshots());
		List<BackupObject> expired = olderThan(window, all, now, maxStep);
		// A timeline is needed for the time up to the first snapshot of a later one.
		List<Manifest> ended = ancestors.stream()
			.takeWhile((each) -> expired.stream().anyMatch((later) -> later.timeline().compareTo(each.name()) > 0))
			.limit(MAX_DELETED)
			.toList();
		List<BackupObject> daily = olderThan(DAY, own.snapshots(), now, maxStep);
		return new RetentionPlan(ended,
				unneeded(own.snapshots(), verified, expired, daily, now).stream()
					.limit(MAX_DELETED - ended.size())
					.toList());
	}

	private static List<BackupObject> unneeded(List<BackupObject> all, Manifest.Verified verified,
			List<BackupObject> expired, List<BackupObject> daily, Instant now) {
		List<BackupObject> kept = new ArrayList<>();
		for (BackupObject snapshot : all) {
			if (snapshot.index() <= verified.snapshotIndex() && expired.contains(snapshot)) {
				kept.clear();
			}
			// Segments before a repair may be damaged, so they cannot replace snapshots.
			if (kept.isEmpty() || !daily.contains(snapshot) || snapshot.index() == verified.snapshotIndex()
					|| snapshot.index() <= verified.repairIndex() || isNextDay(kept, snapshot.end().time(), now)) {
				kept.add(snapshot);
			}
		}
		return all.stream().filter((snapshot) -> !kept.contains(snapshot)).toList();
	}

	private static boolean isNextDay(List<BackupObject> kept, Instant time, Instant now) {
		Instant last = kept.get(kept.size() - 1).end().time();
		return !time.isAfter(now) && Duration.between(last, time).abs().compareTo(DAY) >= 0;
	}

	/**
	 * Returns the snapshots up to the last one that has reached the given age. The result
	 * never includes the newest snapshot.
	 */
	private static List<BackupObject> olderThan(Duration age, List<BackupObject> snapshots, Instant now,
			Duration maxStep) {
		Duration longestStep = Duration.ZERO;
		Duration jumps = Duration.ZERO;
		Instant next = now;
		for (int i = snapshots.size() - 1; i >= 0; i--) {
			Instant time = snapshots.get(i).end().time();
			Duration step = Duration.between(time, next);
			longestStep = Comparators.max(longestStep, step);
			jumps = (step.compareTo(maxStep) > 0) ? jumps.plus(step) : jumps;
			if (Duration.between(time, now).minus(Comparators.max(longestStep, jumps)).compareTo(age) >= 0) {
				return snapshots.subList(0, i + 1);
			}
			next = time;
		}
		return List.of();
	}

	/**
	 * Whether an object is no longer needed, given the snapshots that a manifest lists.
	 */
	static boolean isObsolete(BackupObject object, List<BackupObject> kept) {
		return object.snapshot() ? object.index() <= kept.get(kept.size() - 1).index() && !kept.contains(object)
				: object.index() <= kept.get(0).index();
	}

}
