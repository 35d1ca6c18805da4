package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.backup.BackupStore;
import dev.kvserver.server.KvServer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A directory is a backup location only if it has the folder {@code timelines}. */
class MissingVolumeTests extends BackupFixture {

	private static final String NO_LOCATION = "is not a backup location";

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The test runs the command in a POSIX shell")
	void serverWithoutDataWaitsUntilTheCommandInTheMessageHasRun() throws Exception {
		Path missing = this.directory.resolve("Jane's backups");
		FaultyLocation location = new FaultyLocation(missing);
		CompletableFuture<KvServer> starting = CompletableFuture.supplyAsync(
				() -> start(server(null, BackupOptions.builder(location).interval(this.options.interval()).build())));
		location.awaitRounds(1);
		assertThat(starting).isNotDone();
		assertThat(missing).doesNotExist();
		String command = assertRefused(() -> location.open().folders()).split("\"", -1)[1];
		assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
		archive(starting.join(), "a", "1");
		assertThat(missing.resolve("timelines")).isNotEmptyDirectory();
	}

	@Test
	void serverWithDataReportsAnEmptyMountPointAndLaterContinuesItsTimeline() throws IOException {
		startVerified("data").close();
		Path volume = unmount();
		assertArchivingResumes(start("data"), volume);
	}

	@Test
	void runningServerReportsAVolumeThatHasDisappearedAndLaterContinuesItsTimeline() throws IOException {
		KvServer server = startVerified("data");
		assertArchivingResumes(server, unmount());
	}

	@Test
	void noOperationUsesAnEmptyMountPoint() throws IOException {
		Path content = Files.writeString(newFile(), "content");
		try (BackupStore store = BackupLocation.of("file:" + bucket()).open()) {
			unmount();
			assertRefused(() -> store.put("probe", content));
			assertRefused(() -> store.put("timelines/a", content));
			assertRefused(() -> store.put("a/snapshots/b", content));
			assertRefused(() -> store.get("timelines/a"));
			assertRefused(() -> store.list(""));
			assertRefused(store::folders);
			assertRefused(() -> store.delete("timelines/a"));
			assertRefused(() -> store.deleteUnfinished(Instant.MAX));
		}
		assertThat(bucket()).isEmptyDirectory();
	}

	@Test
	void deletingTheLastObjectsKeepsTheLocation() throws IOException {
		Path content = Files.writeString(newFile(), "content");
		try (BackupStore store = BackupLocation.of("file:" + bucket()).open()) {
			store.put("timelines/a", content);
			store.put("a/snapshots/b", content);
			store.delete("a/snapshots/b");
			store.delete("timelines/a");
			Files.createFile(bucket().resolve("timelines/.1.part"));
			store.deleteUnfinished(Instant.MAX);
			assertThat(store.folders()).containsExactly("timelines");
			assertThat(store.list("")).isEmpty();
		}
	}

	/** Leaves an empty directory, as Docker does, and returns where the backups are. */
	private Path unmount() throws IOException {
		Path volume = Files.move(bucket(), newFile());
		Files.createDirectory(bucket());
		return volume;
	}

	private void assertArchivingResumes(KvServer server, Path volume) throws IOException {
		put(server, "a", "1");
		awaitStatus(server, (status) -> status.problems().toString().contains(NO_LOCATION));
		assertThat(bucket()).isEmptyDirectory();
		Files.delete(bucket());
		Files.move(volume, bucket());
		archive(server, "b", "1");
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a", "b");
	}

	private static String assertRefused(ThrowingCallable operation) {
		return String.valueOf(assertThatExceptionOfType(BackupException.class).isThrownBy(operation)
			.withMessageContaining(NO_LOCATION)
			.actual()
			.getMessage());
	}

}
