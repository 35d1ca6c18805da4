package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Copies and deletes a file, or a directory with all its files. */
final class FileTrees {

	private FileTrees() {
	}

	/** Replaces the target, which is missing afterwards if the source is. */
	static void copy(Path from, Path to) {
		delete(to);
		for (Path file : walk(from)) {
			try {
				Files.copy(file, to.resolve(from.relativize(file)));
			}
			catch (NoSuchFileException ex) {
				// A running member has deleted it meanwhile.
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
	}

	/** Returns when each file and directory was changed, with a hash of each file. */
	static Map<Path, String> describe(Path root) throws IOException {
		Map<Path, String> files = new TreeMap<>();
		for (Path file : walk(root)) {
			int hash = Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file));
			files.put(file, Files.getLastModifiedTime(file) + " " + hash);
		}
		return files;
	}

	static void delete(Path root) {
		walk(root).stream().sorted(Comparator.reverseOrder()).forEach((file) -> file.toFile().delete());
	}

	/** Deletes the files below a directory, but no directory. Truncates a file. */
	static void empty(Path root) {
		try {
			if (Files.isRegularFile(root)) {
				Files.write(root, new byte[0]);
			}
			else {
				walk(root).stream().filter(Files::isRegularFile).forEach(FileTrees::delete);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static List<Path> walk(Path root) {
		String[] names = root.toFile().list();
		Stream<Path> below = (names != null) ? Stream.of(names).flatMap((name) -> walk(root.resolve(name)).stream())
				: Stream.of();
		return Files.exists(root) ? Stream.concat(Stream.of(root), below).toList() : List.of();
	}

}
