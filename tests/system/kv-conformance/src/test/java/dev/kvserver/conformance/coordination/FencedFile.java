package dev.kvserver.conformance.coordination;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * A number in a file. Writes with a token that is older than the last one are rejected.
 * Each line has a token, the number and the process id of the writer; the last line is
 * the current one. A lock of the operating system makes the comparison and the write
 * atomic. It is on another file, since it is released when its process closes the locked
 * file, even after a read.
 */
final class FencedFile {

	private final Path path;

	private final Path lockPath;

	private final Path lossesPath;

	FencedFile(Path path) {
		this.path = path;
		this.lockPath = path.resolveSibling(path.getFileName() + ".lock");
		this.lossesPath = path.resolveSibling(path.getFileName() + ".losses");
	}

	/**
	 * A write.
	 *
	 * @param token the token of the writer's lock
	 * @param number the written number
	 * @param writer the process id of the writer
	 */
	record Line(long token, long number, long writer) {

		static Line parse(String text) {
			String[] parts = text.split(" ", -1);
			return new Line(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
		}

	}

	List<Line> lines() throws IOException {
		return Files.exists(this.path) ? Files.readAllLines(this.path, US_ASCII).stream().map(Line::parse).toList()
				: List.of();
	}

	Line last() throws IOException {
		List<Line> lines = lines();
		return lines.isEmpty() ? new Line(0, 0, 0) : lines.get(lines.size() - 1);
	}

	/** Records that a writer was notified of the loss of its lock. */
	void noteLoss(long writer) throws IOException {
		Files.writeString(this.lossesPath, writer + "\n", US_ASCII, StandardOpenOption.CREATE,
				StandardOpenOption.APPEND);
	}

	/** Returns the process ids of the writers that have recorded a loss. */
	List<Long> losses() throws IOException {
		return Files.exists(this.lossesPath)
				? Files.readAllLines(this.lossesPath, US_ASCII).stream().map(Long::parseLong).toList() : List.of();
	}

	/** Writes a line. Returns whether the token was accepted. */
	boolean write(Line line) throws IOException {
		try (FileChannel locked = FileChannel.open(this.lockPath, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
				FileLock lock = locked.lock()) {
			if (!lock.isValid() || line.token() < last().token()) {
				return false;
			}
			String text = line.token() + " " + line.number() + " " + line.writer() + "\n";
			Files.writeString(this.path, text, US_ASCII, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
			return true;
		}
	}

}
