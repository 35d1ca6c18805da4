package dev.kvserver.backup.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import ch.qos.logback.classic.Level;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The clock of a server jumps, while that of the restore is right. */
@Tag("more-integration")
class WrongClockTests extends BackupFixture {

	private final Instant start = Instant.now();

	@Test
	void aClockThatWasAMonthAheadDeletesNothingAndStopsNothing() {
		KvServer server = startAt("data", -600);
		writeAt(server, -590);
		long before = writeAt(server, -500);
		writeAt(server, 30 * 24 * 60);
		server.close();
		server = startAt("data", 30 * 24 * 60 + 5);
		long after = writeAt(server, -400);
		long last = writeAt(server, -300);
		awaitStatus(server, (status) -> status.lastSnapshot() != null && status.lastSnapshot().isBefore(at(-299))
				&& status.lastSnapshot().isAfter(at(-301)) && !status.problems().isEmpty());
		awaitStatus(server, (status) -> status.lastVerified() != null && status.lastVerified().isBefore(this.start));
		assertThat(status(server).problems()).anyMatch((problem) -> problem.contains("in the future"));
		assertThat(logged(Level.ERROR)).anyMatch((line) -> line.contains("in the future"));
		server.close();

		assertThat(revisionAt(-595)).isEqualTo(1);
		assertThat(revisionAt(-550)).isEqualTo(before - 1);
		assertAmbiguous(-450);
		assertThat(revisionAt(-350)).isEqualTo(after);
		assertThat(backups().verify(null).revision()).isEqualTo(last);
	}

	/** Without snapshots in between, a restore passes the wrong times. */
	@ParameterizedTest
	@ValueSource(longs = { 30 * 24 * 60, -450, -535, -30 * 24 * 60 })
	void restoreToAPointInTimeIsCorrectOrRefused(long wrongMinute) {
		Duration year = Duration.ofDays(365);
		this.options = this.options.toBuilder().snapshotInterval(year).verifyInterval(year).build();
		KvServer server = startAt(null, -600);
		writeAt(server, -550);
		writeAt(server, -530);
		// This happens at minute -520.
		writeAt(server, wrongMinute);
		writeAt(server, -510);
		long revision = writeAt(server, -400);
		writeAt(server, -300);
		server.close();

		List.of(-525L, -515L).forEach(this::assertAmbiguous);
		assertThat(revisionAt(-350)).isEqualTo(revision);
		assertThat(backups().restore(RestorePoints.at(4), newFile(), true).revision()).isEqualTo(4);
	}

	@Test
	void aTimelineThatBeginsWithAClockThatIsBehindDoesNotAnswerForItsParent() {
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build();
		try (KvServer parent = startAt(null, -600)) {
			writeAt(parent, -550);
			writeAt(parent, -500);
		}
		try (KvServer child = startAt(null, -900)) {
			writeAt(child, -400);
		}
		assertAmbiguous(-525);
	}

	@Test
	void aSnapshotOfAClockThatWasBehindDoesNotAnswerForEarlierTimes() {
		KvServer server = startAt(null, -600);
		long revision = writeAt(server, -590);
		writeAt(server, -580);
		this.offset = Duration.ofDays(-30);
		awaitStatus(server, (status) -> status.lastSnapshot() != null && status.lastSnapshot().isBefore(at(-600)));
		server.close();
		assertThat(revisionAt(-585)).isEqualTo(revision);
	}

	private Instant at(long minute) {
		return this.start.plus(Duration.ofMinutes(minute));
	}

	private KvServer startAt(@Nullable String name, long minute) {
		this.offset = Duration.between(Instant.now(), at(minute));
		return startVerified(name);
	}

	private long writeAt(KvServer server, long minute) {
		this.offset = Duration.between(Instant.now(), at(minute));
		long revision = archive(server, "a", "at " + minute);
		// The tasks that the jump has made due end before the next one.
		awaitStatus(server, (status) -> status.lastSnapshot() != null && status.lastVerified() != null
				&& Duration.between(status.lastSnapshot(), at(minute)).compareTo(this.options.snapshotInterval()) < 0
				&& Duration.between(status.lastVerified(), at(minute)).compareTo(this.options.verifyInterval()) < 0);
		return revision;
	}

	private long revisionAt(long minute) {
		return backups().restore(RestorePoints.at(at(minute)), newFile(), true).revision();
	}

	private void assertAmbiguous(long minute) {
		assertThatExceptionOfType(BackupException.class).as("minute %d", minute)
			.isThrownBy(() -> revisionAt(minute))
			.withMessageContainingAll("is ambiguous", "--revision");
	}

}
