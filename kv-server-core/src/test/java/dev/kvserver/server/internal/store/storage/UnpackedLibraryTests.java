package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class UnpackedLibraryTests {

	private static final byte[] CONTENT = new byte[300_000];

	private static final FileTime LONG_AGO = FileTime.fromMillis(0);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private URL resource;

	@BeforeEach
	void makeJar() throws IOException {
		CONTENT[7] = 7;
		this.resource = jar("one.jar", CONTENT);
	}

	private URL jar(String name, byte[] content) throws IOException {
		Path jar = this.directory.resolve(name);
		try (OutputStream out = Files.newOutputStream(jar); JarOutputStream entries = new JarOutputStream(out)) {
			entries.putNextEntry(new JarEntry("lib.so"));
			entries.write(content);
		}
		return URI.create("jar:" + jar.toUri() + "!/lib.so").toURL();
	}

	private @Nullable Path unpack() throws IOException {
		return UnpackedLibrary.directory(this.directory, this.resource, "a.so");
	}

	private Path file() throws IOException {
		return requireNonNull(unpack()).resolve("a.so");
	}

	@Test
	void fileIsUnpackedOnce() throws IOException {
		Path file = file();
		assertThat(file).hasBinaryContent(CONTENT);
		Files.setLastModifiedTime(file, LONG_AGO);
		assertThat(file()).isEqualTo(file);
		assertThat(Files.getLastModifiedTime(file)).isEqualTo(LONG_AGO);
	}

	@Test
	void anotherVersionHasASeparateFile() throws IOException {
		Path file = file();
		this.resource = jar("two.jar", new byte[10]);
		assertThat(file()).isNotEqualTo(file).hasBinaryContent(new byte[10]);
		assertThat(file).hasBinaryContent(CONTENT);
	}

	@Test
	void changedFileIsReplaced() throws IOException {
		Path file = file();
		for (byte[] damaged : List.of(new byte[0], new byte[CONTENT.length], new byte[CONTENT.length + 1])) {
			Files.write(file, damaged);
			assertThat(file()).hasBinaryContent(CONTENT);
		}
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege")
	void linkIsReplaced() throws Exception {
		Path file = file();
		Files.delete(file);
		Files.createSymbolicLink(file, Files.write(this.directory.resolve("other"), CONTENT));
		assertThat(file()).hasBinaryContent(CONTENT);
		assertThat(Files.isSymbolicLink(file)).isFalse();
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
	void directoryThatOthersMayWriteToIsNotTrusted() throws IOException {
		Path own = requireNonNull(unpack());
		assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(own))).isEqualTo("rwx------");
		Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwxrwxrwx"));
		assertThat(unpack()).isNull();
		Path moved = Files.move(own, this.directory.resolve("moved"));
		Files.setPosixFilePermissions(moved, PosixFilePermissions.fromString("rwx------"));
		Files.createSymbolicLink(own, moved);
		assertThat(unpack()).isNull();
		assertThat(names()).containsExactlyInAnyOrder("one.jar", "moved", own.getFileName().toString());
	}

	@Test
	@Tag("integration")
	void concurrentStartsAllFindTheCompleteFile() throws Exception {
		ExecutorService threads = Executors.newFixedThreadPool(8);
		try {
			List<Future<Path>> files = new ArrayList<>();
			for (int i = 0; i < 64; i++) {
				files.add(threads.submit(() -> {
					Path file = file();
					assertThat(file).hasBinaryContent(CONTENT);
					return file;
				}));
			}
			for (Future<Path> file : files) {
				assertThat(file.get()).isEqualTo(file());
			}
		}
		finally {
			threads.shutdown();
		}
		try (Stream<Path> left = Files.list(requireNonNull(unpack()))) {
			assertThat(left).hasSize(1);
		}
	}

	@Test
	void resourceOutsideOfAJarIsLeftToRocksDb() throws IOException {
		this.resource = Files.write(this.directory.resolve("lib.so"), CONTENT).toUri().toURL();
		assertThat(unpack()).isNull();
	}

	private List<String> names() throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			return files.map((file) -> file.getFileName().toString()).toList();
		}
	}

}
