package dev.kvserver.backup.internal;

import java.nio.file.Path;

import dev.kvserver.backup.BackupLocation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DirectoryLocationTests {

	/** On Windows, the two differ in more than the separator. */
	@Test
	void pathCanBeThatOfTheSystemOrThatOfAUrl() {
		Path directory = Path.of("/kv/backups").toAbsolutePath();
		assertThat(BackupLocation.of("file:" + directory)).isEqualTo(new DirectoryLocation(directory))
			.isEqualTo(BackupLocation.of(directory.toUri().toString()));
	}

}
