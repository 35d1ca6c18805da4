package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A JVM only loads a native library once, so each attempt has a process of its own. */
class ZstandardLibraryTests {

	private static final String REMEDY = "Zstandard's native library could not be loaded. "
			+ "Set the system property ZstdTempFolder";

	@Test
	void libraryThatCannotBeUnpackedNamesARemedyThatWorks(@TempDir Path directory) throws Exception {
		assertThat(run(Packer.class, directory.resolve("missing"), directory, 1)).contains(REMEDY);
		assertThat(run(Packer.class, directory, directory, 0)).doesNotContain("Exception");
	}

	@Test
	void serverWithBackupsDoesNotStartWithoutTheLibrary(@TempDir Path directory) throws Exception {
		assertThat(run(Server.class, directory.resolve("missing"), directory, 1)).contains(REMEDY);
	}

	private static String run(Class<?> main, Path folder, Path directory, int exitCode) {
		return ChildProcess.java(main, "-XX:TieredStopAtLevel=1", "-DZstdTempFolder=" + folder)
			.arguments(directory.toString())
			.run()
			.expect(exitCode);
	}

	static final class Server {

		private Server() {
		}

		public static void main(String[] args) {
			BackupOptions backup = BackupOptions.builder(BackupLocation.of(Path.of(args[0]).toUri().toString()))
				.build();
			KvServer.open(KvServerOptions.builder().store(StoreOptions.builder().backup(backup).build()).build())
				.close();
		}

	}

	static final class Packer {

		private Packer() {
		}

		public static void main(String[] args) throws IOException {
			Path directory = Path.of(args[0]);
			TimedPosition end = new TimedPosition(new StorePosition(1, 1), Instant.EPOCH);
			try (Repository repository = new Repository(BackupLocation.of(directory.toUri().toString()),
					BackupKeys.NONE); Workspace workspace = new Workspace(directory, 0)) {
				repository.pack(new BackupObject("timeline", true, 0, end, BackupKeys.PLAIN, ""), workspace,
						(out) -> out.write(1));
			}
		}

	}

}
