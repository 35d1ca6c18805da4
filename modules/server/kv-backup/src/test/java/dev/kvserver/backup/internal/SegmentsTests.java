package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Segments in a directory, which is listed in no particular order. */
class SegmentsTests {

	private static final String TIMELINE = "20270101T000000.000Z-00000000";

	@TempDir
	private Path directory;

	private Segments segments;

	@BeforeEach
	void open() throws IOException {
		Files.createDirectories(BackupFixture.initialize(this.directory).resolve(TIMELINE + BackupObject.SEGMENTS));
		this.segments = new Segments(
				new Repository(BackupLocation.of(this.directory.toUri().toString()), BackupKeys.NONE), TIMELINE);
	}

	@Test
	void theSegmentsAfterAnIndexLeaveOutOverlapsAndEndAtAGap() throws IOException {
		create(0, 10);
		create(10, 14);
		create(10, 17);
		create(17, 20);
		create(25, 30);
		assertThat(after(0, Long.MAX_VALUE)).containsExactly("0-10", "10-17", "17-20");
		assertThat(after(12, Long.MAX_VALUE)).containsExactly("10-17", "17-20");
		assertThat(after(0, 10)).containsExactly("0-10", "10-17");
		assertThat(after(20, Long.MAX_VALUE)).isEmpty();
		assertThat(after(25, Long.MAX_VALUE)).containsExactly("25-30");
		assertThat(after(30, Long.MAX_VALUE)).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 7, 1_000 })
	void runsDoNotDependOnTheNumberOfListings(int maxNewRuns) throws IOException {
		for (int index = 0; index < 200; index += 2) {
			if (index != 50 && index != 120 && index != 124) {
				create(index, index + 2);
			}
		}
		create(10, 11);
		create(60, 90);
		assertThat(this.segments.runs(maxNewRuns)).map((run) -> run.afterIndex() + "-" + run.index())
			.containsExactly("0-50", "52-120", "122-124", "126-200");
	}

	private List<String> after(long index, long lastIndex) {
		return this.segments.after(index, lastIndex)
			.stream()
			.map((each) -> each.segment().afterIndex() + "-" + each.segment().index())
			.toList();
	}

	private void create(long afterIndex, long index) throws IOException {
		TimedPosition end = new TimedPosition(new StorePosition(index, index), Instant.EPOCH);
		Files.createFile(this.directory
			.resolve(new BackupObject(TIMELINE, false, afterIndex, end, BackupKeys.PLAIN, "0").name()));
	}

}
