package dev.kvserver.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class DirectoryLocationTests {

	/** On Windows, the two differ in more than the separator. */
	@ParameterizedTest
	@ValueSource(strings = { "/kv/backups", "/Jane Doe/a+b", "/kv/100%" })
	void pathCanBeThatOfTheSystemOrThatOfAUrl(String path) {
		Path directory = Path.of(path).toAbsolutePath();
		assertThat(BackupLocation.of("file:" + directory)).isEqualTo(new DirectoryLocation(directory))
			.isEqualTo(BackupLocation.of(directory.toUri().toString()));
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void folderThatCannotBeReadIsNotReportedAsAbsent(@TempDir Path directory) throws IOException {
		Files.createDirectory(directory.resolve("timelines"));
		Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));
		try (BackupStore store = new DirectoryLocation(directory).open()) {
			assertThatExceptionOfType(BackupException.class).isThrownBy(store::folders)
				.withMessageContaining("cannot be read");
		}
	}

	@Test
	void textInMessagesNamesTheSameDirectory() {
		BackupLocation location = new DirectoryLocation(Path.of("/kv/a%20b").toAbsolutePath());
		assertThat(BackupLocation.of(location.toString())).isEqualTo(location);
	}

}
