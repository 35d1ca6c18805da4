package dev.kvserver.backup.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Times are hours, and the snapshots of a timeline have the indexes 1, 2 and so on. */
class RetentionPlanTests {

	private static final long WEEK = 7 * 24;

	private static final long MONTH = 30 * 24;

	@Test
	void theAgeLeavesOutTheLongestStep() {
		Manifest own = verified("a", 24, 48, 72, 33 * 24);
		assertThat(deleted(own, 34 * 24, 49)).isEmpty();
		assertThat(deleted(own, 34 * 24, 48)).containsExactly(1L);
		assertThat(deleted(own, 34 * 24, 24)).containsExactly(1L, 2L);
	}

	@Test
	void severalLongJumpsAddNothing() {
		assertThat(deleted(verified("a", 1, 2, MONTH, MONTH + 1, 2 * MONTH), 2 * MONTH + 1, WEEK)).isEmpty();
	}

	@Test
	void aStepOfTwoWeeksIsTheLongestThatCounts() {
		assertThat(deleted(verified("a", 0, 1, 1 + 2 * WEEK), 1 + 4 * WEEK, WEEK)).containsExactly(1L);
		assertThat(deleted(verified("a", 0, 1, 2 + 2 * WEEK), 3 + 4 * WEEK, WEEK)).isEmpty();
	}

	@Test
	void aPassDeletesAtMostTwoSnapshotsOrTimelines() {
		Manifest own = verified("d", 10, 11, 12, 13, 14, 15);
		assertThat(deleted(own, 16, 1)).containsExactly(1L, 2L);
		List<Manifest> ancestors = List.of(verified("a", 1), verified("b", 2), verified("c", 3));
		assertThat(plan(ancestors, own, 16, 1)).isEqualTo(new RetentionPlan(ancestors.subList(0, 2), List.of()));
		assertThat(plan(ancestors.subList(2, 3), own, 16, 1))
			.isEqualTo(new RetentionPlan(ancestors.subList(2, 3), own.snapshots().subList(0, 1)));
	}

	@Test
	void aTimelineStaysUntilASnapshotOfALaterOneHasExpired() {
		List<Manifest> ancestors = List.of(verified("a", 1, 2), verified("b"), verified("c", 3, 4));
		assertThat(plan(ancestors, verified("d", 5), 6, 3).timelines()).isEmpty();
		assertThat(plan(ancestors, verified("d", 5), 6, 2).timelines()).isEqualTo(ancestors.subList(0, 2));
		assertThat(plan(ancestors, verified("d", 5), MONTH, WEEK).timelines()).isEmpty();
		assertThat(plan(ancestors.subList(1, 2), verified("d", 5, 6), 7, 1).timelines()).hasSize(1);
	}

	@Test
	void nothingIsDeletedBeforeAVerificationOrFromTheVerifiedSnapshotOn() {
		assertThat(plan(List.of(verified("a", 0)), timeline("b", null, 1, 2, 3, 4), 5, 1))
			.isEqualTo(new RetentionPlan(List.of(), List.of()));
		assertThat(deleted(timeline("a", new Manifest.Verified(at(0), 2, 0), 1, 2, 3, 4), 5, 1)).containsExactly(1L);
	}

	@Test
	void afterADayOneSnapshotADayStays() {
		assertThat(deleted(verified("a", 0, 23, 24, 36, 48, 50, 60, 70), 72, WEEK)).containsExactly(2L, 4L);
		assertThat(deleted(verified("a", 0, 23, 24, 36, 48, 50, 60, 70), 71, WEEK)).containsExactly(2L);
	}

	@Test
	void theVerifiedSnapshotAndThoseUpToARepairAreNotThinnedOut() {
		Manifest own = timeline("a", new Manifest.Verified(at(0), 4, 2), 0, 1, 2, 3, 4, 30, 60);
		assertThat(deleted(own, 61, WEEK)).containsExactly(3L, 5L);
	}

	@Test
	void aSnapshotFromTheFutureIsThinnedOutAndDisplacesNoOther() {
		assertThat(deleted(verified("a", 0, MONTH, 24, 48, 72), 73, WEEK)).containsExactly(2L);
		assertThat(deleted(verified("a", MONTH, 24, 48, 72), 73, WEEK)).isEmpty();
	}

	/** The clock is wrong from hour 300 on, for one snapshot, for four, or for good. */
	@ParameterizedTest
	@ValueSource(longs = { 1, 20, 1000 })
	void aClockThatJumpsNeverShortensTheWindowAndTheLocationStillShrinks(long wrongHours) {
		for (long jump : new long[] { 0, MONTH, -MONTH, 100 * MONTH, 30, -30 }) {
			List<BackupObject> kept = new ArrayList<>();
			for (long hour = 6; hour < 700; hour += 6) {
				long shown = (hour >= 300 && hour < 300 + wrongHours) ? hour + jump : hour;
				kept.add(object("a", true, hour, shown));
				Manifest own = timeline("a", new Manifest.Verified(at(0), hour, 0)).with(kept);
				kept.removeAll(plan(List.of(), own, shown, WEEK).snapshots());
				assertThat(kept.get(0).index()).as("jump %d", jump).isLessThanOrEqualTo(Math.max(6, hour - WEEK));
			}
			assertThat(kept.get(0).index()).as("jump %d", jump).isGreaterThan(700 - WEEK - 60);
			assertThat(kept).hasSizeLessThan(16);
		}
	}

	@Test
	void objectsBeforeTheFirstSnapshotAndUnlistedSnapshotsAreObsolete() {
		List<BackupObject> kept = List.of(object("a", true, 3, 0), object("a", true, 6, 0));
		BackupObject unlisted = object("a", true, 6, 1);
		BackupObject segment = object("a", false, 3, 0);
		assertThat(
				List.of(kept.get(0), kept.get(1), unlisted, object("a", true, 7, 0), segment, object("a", false, 4, 0)))
			.filteredOn((each) -> RetentionPlan.isObsolete(each, kept))
			.containsExactly(unlisted, segment);
	}

	private static List<Long> deleted(Manifest own, long now, long window) {
		return plan(List.of(), own, now, window).snapshots().stream().map(BackupObject::index).toList();
	}

	private static RetentionPlan plan(List<Manifest> ancestors, Manifest own, long now, long window) {
		return RetentionPlan.of(ancestors, own, at(now), Duration.ofHours(window), Duration.ofDays(14));
	}

	private static Manifest verified(String name, long... hours) {
		return timeline(name, new Manifest.Verified(at(0), hours.length, 0), hours);
	}

	private static Manifest timeline(String name, Manifest.@Nullable Verified verified, long... hours) {
		List<BackupObject> snapshots = new ArrayList<>();
		for (long hour : hours) {
			snapshots.add(object(name, true, snapshots.size() + 1, hour));
		}
		Manifest.Writer writer = new Manifest.Writer(0, "", "", EpochHistory.BLANK, List.of(), Duration.ZERO, 0, at(0),
				new BackupFormat(1, ""));
		return new Manifest(name, new Manifest.Origin("", false), writer,
				new Manifest.Head(object(name, false, 0, 0).end(), at(0), 0), snapshots, verified);
	}

	private static BackupObject object(String timeline, boolean snapshot, long index, long hour) {
		return new BackupObject(timeline, snapshot, index, new TimedPosition(new StorePosition(index, index), at(hour)),
				"", "");
	}

	private static Instant at(long hour) {
		return Instant.EPOCH.plus(Duration.ofHours(hour));
	}

}
