package dev.kvserver.api.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class FileChecksTests {

	@Test
	void aMissingPathAndOneBelowAFileAreAbsent(@TempDir Path directory) throws IOException {
		Path file = Files.createFile(directory.resolve("file"));
		assertThat(FileChecks.isDirectory(directory)).isTrue();
		assertThat(FileChecks.exists(file)).isTrue();
		assertThat(FileChecks.isDirectory(file)).isFalse();
		assertThat(FileChecks.exists(directory.resolve("a/b"))).isFalse();
		assertThat(FileChecks.exists(file.resolve("a/b"))).isFalse();
	}

	@Test
	@DisabledOnOs(OS.WINDOWS)
	void aPathThatCannotBeReadIsNotAbsent(@TempDir Path directory) throws IOException {
		Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
		assertThatIOException().isThrownBy(() -> FileChecks.exists(loop));
		assertThatIOException().isThrownBy(() -> FileChecks.isDirectory(loop.resolve("a")));
	}

}
