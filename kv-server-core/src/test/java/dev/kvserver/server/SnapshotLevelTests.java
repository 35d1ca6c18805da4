package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.store.snapshot.SnapshotMerge;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Snapshot files with an invented next format level. */
class SnapshotLevelTests {

	private static final int LEVEL = Build.CURRENT.maxLevel();

	private static final Build READS_NEXT = new Build("8.0.0", Build.FIRST_LEVEL, LEVEL, LEVEL + 1);

	private static final Build WRITES_NEXT = new Build("9.0.0", Build.FIRST_LEVEL, LEVEL + 1, LEVEL + 1);

	private final Path directory;

	SnapshotLevelTests(@TempDir Path directory) {
		this.directory = directory;
	}

	@Test
	void fileHasTheActiveLevelAndARestoreKeepsIt() throws IOException {
		assertThat(restoredLevel(saved(READS_NEXT), Build.CURRENT)).isEqualTo(LEVEL);
		assertThat(restoredLevel(saved(WRITES_NEXT), READS_NEXT)).isEqualTo(LEVEL + 1);
	}

	@Test
	void olderBuildRefusesBeforeItWrites() throws IOException {
		Path file = saved(WRITES_NEXT);
		assertThatExceptionOfType(UnsupportedFormatException.class).isThrownBy(() -> restoredLevel(file, Build.CURRENT))
			.withMessageContainingAll(file.toString(), "level " + (LEVEL + 1), "9.0.0", Build.CURRENT.toString());
		assertThatExceptionOfType(UnsupportedFormatException.class)
			.isThrownBy(() -> merged(file, LEVEL, Build.CURRENT));
		assertThat(this.directory.toFile().list()).containsExactly("9.0.0");
	}

	@Test
	void restoredBackupHasTheHigherLevelOfItsSnapshotAndItsChanges() throws IOException {
		assertThat(restoredLevel(merged(saved(READS_NEXT), LEVEL + 1, READS_NEXT), READS_NEXT)).isEqualTo(LEVEL + 1);
		assertThat(restoredLevel(merged(saved(WRITES_NEXT), LEVEL, READS_NEXT), READS_NEXT)).isEqualTo(LEVEL + 1);
	}

	private Path saved(Build build) throws IOException {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build(), DiskOptions.DEFAULT.withBuild(build))) {
			await("the level").until(() -> ServerInternals.of(server).formats().level() == build.defaultLevel());
			ServerInternals.of(server).controls().settle(Duration.ofMinutes(1));
			return server.saveSnapshot(this.directory.resolve(build.version())).file();
		}
	}

	private static Path merged(Path file, int levelOfChanges, Build build) throws IOException {
		Path target = Path.of(file + "-merged");
		SnapshotMerge.write(file, (changes) -> {
		}, 1, levelOfChanges, null, target, (bytes) -> {
		}, build);
		return target;
	}

	private static int restoredLevel(Path file, Build build) {
		KvServerOptions options = KvServerOptions.builder()
			.dataDirectory(Path.of(file + "-data"))
			.restore(RestoreOptions.of(file))
			.build();
		try (KvServer server = KvServer.open(options, DiskOptions.DEFAULT.withBuild(build))) {
			return ServerInternals.of(server).formats().level();
		}
	}

}
