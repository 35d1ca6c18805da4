package dev.kvserver.etcd.internal.log;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

import dev.kvserver.api.internal.DaemonThreads;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A file that is renamed when it is full, as in etcd: {@code etcd.log} becomes
 * {@code etcd-2026-12-18T18-08-27.837.log}, followed by {@code .gz} if it is compressed.
 */
final class RotatingFile implements LogOutput {

	private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSS");

	private static final String GZIP = ".gz";

	private final Path file;

	private final Rotation rotation;

	private @Nullable OutputStream stream;

	private long size;

	/**
	 * Opens the file to append to it.
	 * @throws IOException if it cannot be written
	 */
	RotatingFile(Path file, Rotation rotation) throws IOException {
		this.file = file.toAbsolutePath();
		this.rotation = rotation;
		Files.createDirectories(folder());
		open();
	}

	private Path folder() {
		Path folder = this.file.getParent();
		return (folder != null) ? folder : this.file;
	}

	private OutputStream open() throws IOException {
		OutputStream next = Files.newOutputStream(this.file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
		this.stream = next;
		this.size = Files.size(this.file);
		return next;
	}

	@Override
	public void write(LogLevel level, byte[] line) throws IOException {
		OutputStream current = this.stream;
		if (current == null || (this.size > 0 && this.size + line.length > this.rotation.maxBytes())) {
			current = rotate(current);
		}
		current.write(line);
		this.size += line.length;
	}

	@Override
	public void close() throws IOException {
		if (this.stream != null) {
			this.stream.close();
		}
	}

	private OutputStream rotate(@Nullable OutputStream full) throws IOException {
		if (full == null) {
			return open();
		}
		this.stream = null;
		full.close();
		Path old = free();
		Files.move(this.file, old);
		OutputStream next = open();
		if (this.rotation.compress()) {
			// Compress in the background, since it takes seconds and other threads must
			// be able to log.
			DaemonThreads.create("kv-log-compression", () -> compressAndDeleteOld(old)).start();
		}
		else {
			deleteOld();
		}
		return next;
	}

	/**
	 * Compresses one file at a time. If the process exits during the compression, the
	 * file stays uncompressed.
	 */
	private synchronized void compressAndDeleteOld(Path old) {
		try {
			// The thread for a newer file may have run first, and deleted this file.
			if (Files.exists(old)) {
				compress(old);
			}
			deleteOld();
		}
		catch (IOException ex) {
			LoggerFactory.getLogger(RotatingFile.class).warn("The log file {} could not be compressed", old, ex);
		}
	}

	/**
	 * Returns a name with the current time, or the next millisecond for which there is no
	 * file.
	 */
	private Path free() {
		ZoneId zone = this.rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
		ZonedDateTime time = Instant.now().atZone(zone);
		Path old;
		do {
			old = folder().resolve(prefix() + STAMP.format(time) + suffix());
			time = time.plus(Duration.ofMillis(1));
		}
		while (Files.exists(old) || Files.exists(old.resolveSibling(old.getFileName() + GZIP)));
		return old;
	}

	private String prefix() {
		String name = String.valueOf(this.file.getFileName());
		return name.substring(0, name.length() - suffix().length()) + "-";
	}

	private String suffix() {
		String name = String.valueOf(this.file.getFileName());
		int point = name.lastIndexOf('.');
		return (point < 0) ? "" : name.substring(point);
	}

	private static void compress(Path old) throws IOException {
		Path packed = old.resolveSibling(old.getFileName() + GZIP);
		try (OutputStream to = new GZIPOutputStream(Files.newOutputStream(packed))) {
			Files.copy(old, to);
		}
		Files.delete(old);
	}

	private void deleteOld() throws IOException {
		List<Path> old = old();
		Instant limit = Instant.now().minus(Duration.ofDays(this.rotation.maxAgeDays()));
		for (int i = 0; i < old.size(); i++) {
			boolean tooMany = this.rotation.maxBackups() > 0 && i >= this.rotation.maxBackups();
			if (tooMany || (this.rotation.maxAgeDays() > 0
					&& Files.getLastModifiedTime(old.get(i)).toInstant().isBefore(limit))) {
				Files.deleteIfExists(old.get(i));
			}
		}
	}

	/** Returns the old files, the newest first. Their names are ordered by time. */
	private List<Path> old() throws IOException {
		try (Stream<Path> files = Files.list(folder())) {
			return files.filter((path) -> isOld(String.valueOf(path.getFileName())))
				.sorted(Comparator.reverseOrder())
				.toList();
		}
	}

	private boolean isOld(String name) {
		String plain = name.endsWith(GZIP) ? name.substring(0, name.length() - GZIP.length()) : name;
		return plain.startsWith(prefix()) && plain.endsWith(suffix())
				&& plain.length() == prefix().length() + suffix().length() + "2006-01-02T15-04-05.000".length();
	}

}
