package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.failure.StorageException;

/**
 * The file that describes a data directory, as readable text:
 *
 * <pre>
 *   kv-server data directory
 *   level 1
 *   writer 1.0.0
 *   raft true
 *   cluster cdf818194e3a8c32
 *   member 8e9e05c52164694d
 *   crc32c 1c291ca3
 * </pre>
 *
 * In every release, the file begins with the same three lines, and its last line is the
 * checksum of all other lines, so that a newer level can be distinguished from damage.
 */
final class MetaFile {

	private static final String FIRST_LINE = "kv-server data directory\n";

	private static final Pattern HEAD = Pattern.compile(FIRST_LINE + "level (\\d{1,9})\nwriter (.*)\n");

	private static final Pattern KNOWN = Pattern.compile(
			HEAD.pattern() + "raft (true|false)\ncluster ([0-9a-f]{16})\nmember ([0-9a-f]{16})\ncrc32c [0-9a-f]{8}\n");

	private static final int CHECK_LINE = "crc32c 00000000\n".length();

	private static final int MAX_SIZE = 64 << 10;

	private MetaFile() {
	}

	/** Writes the file atomically and durably. */
	static void write(Disk disk, Path file, Content meta) {
		String lines = FIRST_LINE + "level " + meta.level() + "\nwriter " + meta.writer() + "\nraft " + meta.raft()
				+ "\ncluster " + hex(meta.identity().clusterId()) + "\nmember " + hex(meta.identity().memberId())
				+ "\n";
		String content = lines + checkLine(lines);
		disk.replace(file, ByteBuffer.wrap(content.getBytes(StandardCharsets.ISO_8859_1)));
	}

	/**
	 * Rejects a file whose level the build does not support. Ignores a missing or damaged
	 * file.
	 */
	static void requireSupport(Disk disk, Path file, Build build) {
		String content = contentOrNothing(disk, file);
		Matcher head = HEAD.matcher(content);
		if (isIntact(content) && head.lookingAt()) {
			build.requireSupport("The data directory " + file.getParent(), Integer.parseInt(head.group(1)),
					head.group(2));
		}
	}

	/** Reads the file. If it is damaged, the exception says so. */
	static Content read(Disk disk, Path file) {
		String content = content(disk, file);
		if (content.isEmpty()) {
			throw CorruptionErrors.atOffset(file, 0, "it is empty");
		}
		if (!content.startsWith(FIRST_LINE)) {
			throw CorruptionErrors.atOffset(file, 0, "its first line is not valid");
		}
		if (!isIntact(content)) {
			throw CorruptionErrors.atOffset(file, Math.max(0, content.length() - CHECK_LINE), "its checksum is wrong");
		}
		return parse(file, content);
	}

	/** Returns the level, 0 if the file is missing or damaged. */
	static int level(Disk disk, Path file) {
		String content = contentOrNothing(disk, file);
		Matcher head = HEAD.matcher(content);
		return (isIntact(content) && head.lookingAt()) ? Integer.parseInt(head.group(1)) : 0;
	}

	/** Whether a file exists and has the first line of a meta file. */
	static boolean isMetaFile(Disk disk, Path file) {
		return contentOrNothing(disk, file).startsWith(FIRST_LINE);
	}

	/** Whether a file exists and says that the Raft files have been created. */
	static boolean belongsToMember(Disk disk, Path file) {
		return contentOrNothing(disk, file).contains("\nraft true\n");
	}

	private static boolean isIntact(String content) {
		return content.endsWith(checkLine(content.substring(0, Math.max(0, content.length() - CHECK_LINE))));
	}

	private static String contentOrNothing(Disk disk, Path file) {
		try {
			return content(disk, file);
		}
		catch (StorageException ex) {
			return "";
		}
	}

	private static String content(Disk disk, Path file) {
		try (DiskFile source = disk.open(file)) {
			ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(source.size(), MAX_SIZE));
			source.read(bytes, 0);
			return StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString();
		}
	}

	private static Content parse(Path file, String content) {
		Matcher known = KNOWN.matcher(content);
		if (!known.matches()) {
			throw CorruptionErrors.atOffset(file, FIRST_LINE.length(), "its lines are not those of a known format");
		}
		return new Content(Integer.parseInt(known.group(1)), known.group(2), Boolean.parseBoolean(known.group(3)),
				new MemberIdentity(Long.parseUnsignedLong(known.group(4), 16),
						Long.parseUnsignedLong(known.group(5), 16)));
	}

	private static String checkLine(String lines) {
		return "crc32c %08x\n".formatted(Checksums.crc32c(StandardCharsets.ISO_8859_1.encode(lines), lines.length()));
	}

	private static String hex(long id) {
		return "%016x".formatted(id);
	}

	/**
	 * The content of a file.
	 *
	 * @param level the highest format level that any file in the directory can have
	 * @param writer the version of KV Server that has set the level
	 * @param raft whether the log, the vote and the {@code ProgressFiles} of a member of
	 * a cluster have been created
	 * @param identity the ids of cluster and member
	 */
	record Content(int level, String writer, boolean raft, MemberIdentity identity) {
	}

}
