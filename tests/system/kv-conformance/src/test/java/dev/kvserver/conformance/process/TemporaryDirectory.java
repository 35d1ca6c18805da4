package dev.kvserver.conformance.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A directory that is deleted after a case. */
final class TemporaryDirectory {

	private final Path path;

	TemporaryDirectory(String prefix) {
		try {
			this.path = Files.createTempDirectory(prefix);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	Path path() {
		return this.path;
	}

	void delete() {
		delete(this.path);
	}

	/** Deletes a directory and everything in it. */
	static void delete(Path directory) {
		try (Stream<Path> tree = Files.walk(directory)) {
			List<Path> deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
			for (Path entry : deepestFirst) {
				Files.deleteIfExists(entry);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
