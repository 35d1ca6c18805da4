package dev.kvserver.spring.boot.jdbc;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** What the starter adds to an application. */
class StarterSizeTests {

	private static final long MAX_BYTES = 36_000_000;

	@Test
	void librariesAreSmallEvenWithSpringBoot() throws IOException {
		List<String> libraries = List.of(Files.readString(Path.of("target/libraries.txt")).split(File.pathSeparator));
		assertThat(libraries).anyMatch((each) -> each.contains("kv-server-jdbc"))
			.noneMatch((each) -> each.contains("rocksdbjni") || each.contains("kv-server-raft"))
			.noneMatch((each) -> each.contains("kv-backup") || each.contains("tink-") || each.contains("zstd-jni"));
		long bytes = 0;
		for (String library : libraries) {
			// A module that was not packed is a directory.
			try (Stream<Path> files = Files.walk(Path.of(library))) {
				bytes += files.filter(Files::isRegularFile).mapToLong((file) -> file.toFile().length()).sum();
			}
		}
		assertThat(bytes).isLessThan(MAX_BYTES);
	}

	@Test
	void theOtherTestsRunWithoutRocksDb() {
		assertThat(ClassUtils.isPresent("org.rocksdb.RocksDB", null)).isFalse();
	}

}
