package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The defaults depend on the heap, so each case has a process of its own. */
class RocksOptionsTests {

	@ParameterizedTest
	@CsvSource({ "256m, 16, 4", "2g, 64, 16" })
	void nativeMemoryFollowsTheHeap(String heap, long cacheMegabytes, long bufferMegabytes, @TempDir Path directory)
			throws Exception {
		ChildProcess.java(Opener.class, "-Xmx" + heap, "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1")
			.arguments(directory.toString())
			.run()
			.expect(0);
		assertThat(directory.resolve("caches"))
			.hasContent(List.of(cacheMegabytes << 20, cacheMegabytes << 20).toString());
		try (Stream<Path> files = Files.list(directory)) {
			Path options = files.filter((file) -> file.getFileName().toString().startsWith("OPTIONS-"))
				.findAny()
				.orElseThrow();
			assertThat(Files.readAllLines(options)).map(String::strip)
				.filteredOn((line) -> line.startsWith("write_buffer_size="))
				.containsOnly("write_buffer_size=" + (bufferMegabytes << 20));
		}
	}

	static final class Opener {

		private Opener() {
		}

		public static void main(String[] args) throws IOException {
			RocksStorage.open(Path.of(args[0]), RocksOptions.DEFAULTS).close();
			Files.writeString(Path.of(args[0], "caches"),
					List.of(StoreOptions.DEFAULTS.blockCacheBytes(), RocksOptions.DEFAULTS.blockCacheBytes())
						.toString());
		}

	}

}
