package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A failed start releases all files and threads. */
@EnabledOnOs(OS.LINUX)
class FailedStartTests {

	private static final int ATTEMPTS = 10;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private Path data;

	@BeforeEach
	void write() {
		this.data = this.directory.resolve("data");
		try (KvServer server = open(this.data, null)) {
			server.store().put("a", ByteString.EMPTY, Duration.ofMinutes(1));
		}
	}

	@Test
	void damagedLog() throws IOException {
		Path segment = files(this.data.resolve("log")).stream()
			.filter((file) -> file.toString().endsWith(".log"))
			.findFirst()
			.orElseThrow();
		change(segment, (bytes) -> {
			bytes[565] ^= 1;
			return bytes;
		});
		assertThatNothingLeaks(this.data, null);
	}

	@Test
	void damagedDatabase() throws IOException {
		change(this.data.resolve("db").resolve("CURRENT"), (bytes) -> new byte[3]);
		assertThatNothingLeaks(this.data, null);
	}

	@Test
	void damagedIdentity() throws IOException {
		change(this.data.resolve("meta"), (bytes) -> new byte[3]);
		assertThatNothingLeaks(this.data, null);
	}

	@Test
	void lostIdentity() throws IOException {
		Files.delete(this.data.resolve("meta"));
		assertThatNothingLeaks(this.data, null);
	}

	@Test
	void directoriesInUse() throws IOException {
		try (KvServer server = open(this.data, null)) {
			assertThat(server.health().up()).isTrue();
			assertThatNothingLeaks(this.data, null);
			assertThatNothingLeaks(this.directory.resolve("other"), this.data.resolve("log"));
		}
		open(this.data, null).close();
	}

	private static void change(Path file, UnaryOperator<byte[]> change) throws IOException {
		Files.write(file, change.apply(Files.readAllBytes(file)));
	}

	/**
	 * A leak would occur at each attempt. A single difference can be due to another
	 * server that is running.
	 */
	private static void assertThatNothingLeaks(Path data, @Nullable Path wal) throws IOException {
		assertFails(data, wal);
		int openFiles = openFiles().size();
		long threads = threads();
		for (int i = 0; i < ATTEMPTS; i++) {
			assertFails(data, wal);
		}
		assertThat(openFiles()).hasSizeLessThan(openFiles + ATTEMPTS);
		assertThat(threads()).isLessThan(threads + ATTEMPTS);
	}

	private static void assertFails(Path data, @Nullable Path wal) {
		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> open(data, wal));
	}

	/** Returns the regular files that the process has open. */
	private static List<Path> openFiles() throws IOException {
		return files(Path.of("/proc/self/fd")).stream().filter((file) -> Files.isRegularFile(file)).toList();
	}

	private static long threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith("kv-"))
			.count();
	}

	private static List<Path> files(Path directory) throws IOException {
		try (Stream<Path> files = Files.list(directory)) {
			return files.toList();
		}
	}

	private static KvServer open(Path data, @Nullable Path wal) {
		return KvServer.open(KvServerOptions.builder()
			.store(StoreOptions.builder().dataDirectory(data).walDirectory(wal).build())
			.build());
	}

}
