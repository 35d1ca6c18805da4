package dev.kvserver.api.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

class DirectorySyncTests {

	/** Like Windows, a zip file has no permissions, and cannot open its directories. */
	@Test
	void fileSystemThatCannotSyncDirectoriesIsAccepted(@TempDir Path directory) throws IOException {
		try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
			Path inner = Files.createDirectory(zip.getPath("data"));
			assertThatIOException().isThrownBy(() -> FileChannel.open(inner).close());
			assertThatNoException().isThrownBy(() -> DirectorySync.sync(inner));
		}
	}

	@Test
	@DisabledOnOs(OS.WINDOWS)
	void failureIsReportedWhereDirectoriesCanBeSynced(@TempDir Path directory) {
		assertThatIOException().isThrownBy(() -> DirectorySync.sync(directory.resolve("missing")));
	}

}
