package dev.kvserver.server.internal.replication.compact;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.inspectpb.Period;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ChangeTimesTests implements Clock {

	private final List<Runnable> saves = new ArrayList<>();

	private final List<Runnable> pauses = new ArrayList<>();

	private final TimesFile file;

	private long millis = 1000;

	ChangeTimesTests(@TempDir Path directory) {
		this.file = new TimesFile(new FileDisk(), directory, "applied");
	}

	@Override
	public long nanoTime() {
		return TimeUnit.MILLISECONDS.toNanos(this.millis);
	}

	@Override
	public Instant now() {
		return Instant.ofEpochMilli(this.millis);
	}

	private ChangeTimes open(long revision) {
		return new ChangeTimes(this, this.file, this.saves::add, this.pauses::add, revision);
	}

	private void apply(ChangeTimes times, long revision, long atMillis) {
		this.millis = atMillis;
		times.applied(revision, true);
	}

	private static List<String> periods(ChangeTimes times, long... revisions) {
		return LongStream.of(revisions)
			.mapToObj(times::period)
			.map((period) -> period.getFromMillis() + "-" + period.getToMillis())
			.toList();
	}

	@Test
	void rowCoversASecondOfActivity() {
		ChangeTimes times = open(1);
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
		try (ChangeTimes times = open(1)) {
			apply(times, 2, 2000);
		}
		this.millis = 50_000;
		ChangeTimes times = open(4);
		this.millis = 51_000;
		times.applied(5, false);
		this.millis = 52_000;
		times.applied(6, false);
		apply(times, 7, 52_100);
		assertThat(periods(times, 2, 3, 5, 6, 7)).containsExactly("2000-2000", "2000-50000", "2000-52000", "2000-52000",
				"52100-52100");
	}

	@Test
	void timesOfLostRevisionsAreIgnored() {
		try (ChangeTimes times = open(1)) {
			apply(times, 2, 2000);
			apply(times, 9, 4000);
		}
		ChangeTimes times = open(2);
		apply(times, 3, 7000);
		assertThat(periods(times, 2, 3)).containsExactly("2000-2000", "7000-7000");
	}

	@Test
	void writeIsSavedIfTheLastSaveWasTenSecondsAgo() {
		ChangeTimes times = open(1);
		apply(times, 2, 2000);
		this.saves.remove(0).run();
		apply(times, 3, 11_999);
		assertThat(this.saves).isEmpty();
		assertThat(periods(open(3), 2, 3)).containsExactly("2000-2000", "2000-11999");
		apply(times, 4, 13_000);
		this.saves.remove(0).run();
		assertThat(periods(open(4), 3, 4)).containsExactly("11999-11999", "13000-13000");
	}

	@Test
	void endOfABurstIsSavedAfterAPause() {
		ChangeTimes times = open(1);
		apply(times, 2, 2000);
		this.saves.remove(0).run();
		apply(times, 3, 4000);
		apply(times, 4, 6000);
		this.millis = 14_000;
		this.pauses.remove(0).run();
		this.saves.remove(0).run();
		assertThat(this.pauses).isEmpty();
		assertThat(periods(open(4), 3, 4)).containsExactly("4000-4000", "6000-6000");
	}

	@Test
	void fullTableLosesPrecisionOnlyInOldRowsThatAreClose() {
		int last = 2 * ChangeTimes.ROWS_MAX;
		try (ChangeTimes times = open(1)) {
			apply(times, 2, 500_000);
			for (int revision = 3; revision <= last; revision++) {
				apply(times, revision, 1_000_000 + revision * 1000L);
			}
		}
		assertThat(this.file.read(3)).hasSize(3 * ChangeTimes.ROWS_MAX);
		ChangeTimes times = open(last);
		assertThat(periods(times, 2)).containsExactly("500000-500000");
		for (int revision = 3; revision <= last; revision++) {
			Period period = times.period(revision);
			assertThat(1_000_000 + revision * 1000L).isBetween(period.getFromMillis(), period.getToMillis());
			assertThat(period.getToMillis() - period.getFromMillis())
				.isLessThanOrEqualTo((revision > last - 2000) ? 0 : 4000);
		}
	}

}
