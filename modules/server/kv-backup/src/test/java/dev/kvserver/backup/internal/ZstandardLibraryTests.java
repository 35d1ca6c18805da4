package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A JVM only loads a native library once, so each attempt has a process of its own. */
class ZstandardLibraryTests {

	@Test
	void libraryThatCannotBeUnpackedNamesARemedyThatWorks(@TempDir Path directory) throws Exception {
		assertThat(packWithLibraryIn(directory.resolve("missing"), directory, 1))
			.contains("Zstandard's native library could not be loaded. Set the system property ZstdTempFolder");
		assertThat(packWithLibraryIn(directory, directory, 0)).doesNotContain("Exception");
	}

	private static String packWithLibraryIn(Path folder, Path directory, int exitCode) throws Exception {
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-DZstdTempFolder=" + folder, "-cp", System.getProperty("java.class.path"), Packer.class.getName(),
				directory.toString())
			.redirectErrorStream(true)
			.start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
		return output;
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
