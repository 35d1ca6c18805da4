package dev.kvserver.backup;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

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
	void textInMessagesNamesTheSameDirectory() {
		BackupLocation location = new DirectoryLocation(Path.of("/kv/a%20b").toAbsolutePath());
		assertThat(BackupLocation.of(location.toString())).isEqualTo(location);
	}

}
