package dev.kvserver.memoryonly;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What the main starter adds to the executable jar of a web application. */
class AddedSizeTests {

	private static final long MAX_BYTES = 25_000_000;

	@Test
	void starterAddsAtMost25Megabytes() throws IOException {
		List<String> libraries = classPath("with-starter");
		libraries.removeAll(classPath("without-starter"));
		assertThat(String.join(" ", libraries)).contains("kv-server-core", "grpc-netty", "netty-common", "guava");
		long bytes = 0;
		for (String library : libraries) {
			bytes += packedSize(Path.of(library));
		}
		assertThat(bytes).isLessThanOrEqualTo(MAX_BYTES);
	}

	private static List<String> classPath(String name) throws IOException {
		return new ArrayList<>(List.of(Files.readString(Path.of("target", name + ".txt")).split(File.pathSeparator)));
	}

	/** A module of this build is a directory until Maven has packed it. */
	private static long packedSize(Path library) throws IOException {
		if (!Files.isDirectory(library)) {
			return Files.size(library);
		}
		ByteArrayOutputStream jar = new ByteArrayOutputStream();
		try (ZipOutputStream zip = new ZipOutputStream(jar); Stream<Path> files = Files.walk(library)) {
			for (Path file : files.filter(Files::isRegularFile).toList()) {
				zip.putNextEntry(new ZipEntry(library.relativize(file).toString()));
				Files.copy(file, zip);
			}
		}
		return jar.size();
	}

}
