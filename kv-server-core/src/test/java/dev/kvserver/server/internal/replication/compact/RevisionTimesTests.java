package dev.kvserver.server.internal.replication.compact;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.inspectpb.Period;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class RevisionTimesTests implements Clock {

	private final TimesFile file;

	private long millis = 1000;

	/** By how much the time of day was set ahead. */
	private long aheadMillis;

	RevisionTimesTests(@TempDir Path directory) {
		this.file = new TimesFile(new FileDisk(), directory, "applied");
	}

	@Override
	public long nanoTime() {
		return TimeUnit.MILLISECONDS.toNanos(this.millis);
	}

	@Override
	public Instant now() {
		return Instant.ofEpochMilli(this.millis + this.aheadMillis);
	}

	private RevisionTimes open(long revision) {
		return new RevisionTimes(this, this.file, revision);
	}

	private void apply(RevisionTimes times, long revision, long atMillis) {
		this.millis = atMillis;
		times.applied(revision, true);
	}

	private static List<String> periods(RevisionTimes times, long... revisions) {
		return LongStream.of(revisions)
			.mapToObj(times::period)
			.map((period) -> period.getFromMillis() + "-" + period.getToMillis())
			.toList();
	}

	@Test
	void rowCoversASecondOfActivity() {
		RevisionTimes times = open(1);
		apply(times, 3, 2000);
		apply(times, 4, 2900);
		apply(times, 4, 2950);
		apply(times, 5, 3000);
		this.millis = 9000;
		assertThat(periods(times, 1, 2, 4, 5, 6)).containsExactly("0-1000", "2000-2901", "2000-2901", "3000-3000",
				"3000-9000");
	}

	@Test
	void repeatedChangesBeginAtTheLastSavedTime() {
		RevisionTimes before = open(1);
		apply(before, 2, 2000);
		before.onClose();
		this.millis = 50_000;
		RevisionTimes times = open(4);
		this.millis = 51_000;
		times.applied(5, false);
		this.millis = 52_000;
		times.applied(6, false);
		apply(times, 7, 52_100);
		assertThat(periods(times, 2, 3, 5, 6, 7)).containsExactly("2000-2000", "2000-50000", "2000-51000", "2000-52000",
				"52100-52100");
	}

	@Test
	void replayedChangesKeepTheirSavedTimes() {
		RevisionTimes before = open(1);
		apply(before, 2, 2000);
		apply(before, 5, 4000);
		before.onClose();
		this.millis = 50_000;
		RevisionTimes times = open(1);
		times.applied(3, false);
		assertThat(times.newestOfAge(Duration.ofSeconds(1))).isEqualTo(3);
		assertThat(times.lastWrite()).isEqualTo(Instant.ofEpochMilli(4000));
		times.applied(6, false);
		apply(times, 7, 51_000);
		assertThat(periods(times, 2, 3, 5, 6, 7)).containsExactly("2000-2000", "4000-4000", "4000-4000", "4000-50000",
				"51000-51000");
	}

	@Test
	void aNewChangeDoesNotGetTheTimeOfALostRevision() {
		RevisionTimes before = open(1);
		apply(before, 5, 4000);
		before.onClose();
		RevisionTimes times = open(1);
		times.applied(3, false);
		apply(times, 4, 7000);
		assertThat(periods(times, 3, 4)).containsExactly("4000-4000", "7000-7000");
	}

	@Test
	void timesOfLostRevisionsAreIgnored() {
		RevisionTimes before = open(1);
		apply(before, 2, 2000);
		apply(before, 9, 4000);
		before.onClose();
		RevisionTimes times = open(2);
		times.endReplay();
		apply(times, 3, 7000);
		assertThat(periods(times, 2, 3)).containsExactly("2000-2000", "7000-7000");
		assertThat(open(9).newestOfAge(Duration.ofSeconds(1))).isEqualTo(2);
	}

	@Test
	void writeIsSavedIfTheLastSaveWasTenSecondsAgo() {
		RevisionTimes times = open(1);
		apply(times, 2, 2000);
		times.doWork();
		apply(times, 3, 11_999);
		times.doWork();
		assertThat(periods(open(3), 2, 3)).containsExactly("2000-2000", "2000-11999");
		apply(times, 4, 13_000);
		times.doWork();
		assertThat(periods(open(4), 3, 4)).containsExactly("11999-11999", "13000-13000");
	}

	@Test
	void endOfABurstIsSavedAfterAPause() {
		RevisionTimes times = open(1);
		apply(times, 2, 2000);
		times.doWork();
		apply(times, 3, 4000);
		apply(times, 4, 6000);
		assertThat(times.idleNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(6));
		this.millis = 12_000;
		times.doWork();
		assertThat(times.idleNanos()).isEqualTo(Long.MAX_VALUE);
		assertThat(periods(open(4), 3, 4)).containsExactly("4000-4000", "6000-6000");
	}

	@Test
	void fullTableLosesPrecisionOnlyInOldRowsThatAreClose() {
		int last = 2 * RevisionTimes.MAX_ROWS;
		RevisionTimes before = open(1);
		apply(before, 2, 500_000);
		for (int revision = 3; revision <= last; revision++) {
			apply(before, revision, 1_000_000 + revision * 1000L);
		}
		before.onClose();
		assertThat(this.file.read()).hasSize(RevisionTimes.COLUMNS * RevisionTimes.MAX_ROWS);
		RevisionTimes times = open(last);
		assertThat(periods(times, 2)).containsExactly("500000-500000");
		for (int revision = 3; revision <= last; revision++) {
			Period period = times.period(revision);
			assertThat(1_000_000 + revision * 1000L).isBetween(period.getFromMillis(), period.getToMillis());
			assertThat(period.getToMillis() - period.getFromMillis())
				.isLessThanOrEqualTo((revision > last - 2000) ? 0 : (last - revision) * 1000L / 500);
		}
	}

	@Test
	@Tag("integration")
	void ageIsNeverOverestimatedAndRemainsPreciseAfterAYear() {
		RevisionTimes times = open(1);
		// Each revision is the second of its write: one per hour, and then one per
		// second.
		long year = Duration.ofDays(365).toSeconds();
		for (long second = 3600; second <= year + 10_000; second += (second < year) ? 3600 : 1) {
			apply(times, second, second * 1000);
		}
		for (long age : new long[] { 1, 60, 3600, 7200, year / 12, year / 2 }) {
			long exact = year + 10_000 - age;
			assertThat(times.newestOfAge(Duration.ofSeconds(age))).isBetween(exact - age / 100, exact);
		}
	}

	@Test
	void startWithAClockThatIsAheadAddsAtMostAnHourToAnAge() {
		RevisionTimes before = open(1);
		apply(before, 2, 2000);
		apply(before, 3, 62_000);
		before.onClose();
		this.aheadMillis = Duration.ofDays(30).toMillis();
		RevisionTimes times = open(3);
		assertThat(times.newestOfAge(Duration.ofHours(2))).isZero();
		assertThat(times.newestOfAge(Duration.ofMinutes(61))).isEqualTo(2);
	}

	@Test
	void rowIsAsOldAsItsLastRevisionEvenIfTheTimeOfDayIsSetAhead() {
		RevisionTimes times = open(1);
		apply(times, 2, 2000);
		apply(times, 3, 2900);
		this.aheadMillis = Duration.ofDays(1).toMillis();
		this.millis = 7900;
		times.onClose();
		for (RevisionTimes each : List.of(times, open(3))) {
			assertThat(each.newestOfAge(Duration.ofMillis(5001))).isEqualTo(1);
			assertThat(each.newestOfAge(Duration.ofSeconds(5))).isEqualTo(3);
		}
	}

}
