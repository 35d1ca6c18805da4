package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.failure.StorageException;

/**
 * The file that describes a data directory, as readable text:
 *
 * <pre>
 *   kv-server data directory
 *   format 2
 *   cluster cdf818194e3a8c32
 *   member 8e9e05c52164694d
 *   crc32c 1c291ca3
 * </pre>
 *
 * The log of format 2 has entries that are unknown in format 1; otherwise they are equal.
 * Format 3 is only used by members of a cluster, and says that their log, their vote and
 * their {@link ProgressFiles} have been created. In every format, the last line is the
 * checksum of all lines before it, so that a newer format can be distinguished from a
 * damaged file.
 */
final class MetaFile {

	/** The format of the files of a single server. */
	static final int FORMAT = 2;

	/** The format of the files of a member of a cluster, and the newest one. */
	static final int MEMBER_FORMAT = 3;

	private static final String FIRST_LINE = "kv-server data directory\n";

	private static final Pattern CONTENT = Pattern
		.compile(FIRST_LINE + "format (\\d{1,9})\n(?:.*\n)*?crc32c [0-9a-f]{8}\n");

	private static final Pattern KNOWN = Pattern
		.compile(FIRST_LINE + "format ([123])\ncluster ([0-9a-f]{16})\nmember ([0-9a-f]{16})\ncrc32c [0-9a-f]{8}\n");

	private static final int CHECK_LINE = "crc32c 00000000\n".length();

	private static final int SIZE_MAX = 64 << 10;

	private MetaFile() {
	}

	/** Writes the file atomically and durably. */
	static void write(Disk disk, Path file, MemberIdentity identity, int format) {
		String lines = FIRST_LINE + "format " + format + "\ncluster " + hex(identity.clusterId()) + "\nmember "
				+ hex(identity.memberId()) + "\n";
		String content = lines + checkLine(lines);
		disk.replace(file, ByteBuffer.wrap(content.getBytes(StandardCharsets.ISO_8859_1)));
	}

	/**
	 * Reads the file. If it is damaged or has an unknown format, the exception says so.
	 */
	static Content read(Disk disk, Path file) {
		String content = content(disk, file);
		if (content.isEmpty()) {
			throw CorruptionErrors.atOffset(file, 0, "it is empty");
		}
		if (!content.startsWith(FIRST_LINE)) {
			throw CorruptionErrors.atOffset(file, 0, "its first line is not valid");
		}
		int checkAt = content.length() - CHECK_LINE;
		if (!content.endsWith(checkLine(content.substring(0, Math.max(0, checkAt))))) {
			throw CorruptionErrors.atOffset(file, Math.max(0, checkAt), "its checksum is wrong");
		}
		return parse(file, content);
	}

	/** Whether a file exists and has the first line of a meta file. */
	static boolean isOne(Disk disk, Path file) {
		return startsWith(disk, file, FIRST_LINE);
	}

	/** Whether a file exists and has the format of a member of a cluster. */
	static boolean isOfMember(Disk disk, Path file) {
		return startsWith(disk, file, FIRST_LINE + "format " + MEMBER_FORMAT + "\n");
	}

	private static boolean startsWith(Disk disk, Path file, String lines) {
		try {
			return content(disk, file).startsWith(lines);
		}
		catch (StorageException ex) {
			return false;
		}
	}

	private static String content(Disk disk, Path file) {
		try (DiskFile source = disk.open(file)) {
			ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(source.size(), SIZE_MAX));
			source.read(bytes, 0);
			return StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString();
		}
	}

	private static Content parse(Path file, String content) {
		Matcher any = CONTENT.matcher(content);
		if (any.matches() && Integer.parseInt(any.group(1)) > MEMBER_FORMAT) {
			throw new StorageException(
					"The data directory %s has format %s, but this version of the server knows formats up to %d only. "
						.formatted(file.getParent(), any.group(1), MEMBER_FORMAT)
							+ "Start the newer version that wrote it, or choose another data directory",
					null);
		}
		Matcher known = KNOWN.matcher(content);
		if (!known.matches()) {
			throw CorruptionErrors.atOffset(file, FIRST_LINE.length(), "its lines are not those of a known format");
		}
		return new Content(Integer.parseInt(known.group(1)), new MemberIdentity(
				Long.parseUnsignedLong(known.group(2), 16), Long.parseUnsignedLong(known.group(3), 16)));
	}

	private static String checkLine(String lines) {
		return "crc32c %08x\n".formatted(Checksums.crc32c(StandardCharsets.ISO_8859_1.encode(lines), lines.length()));
	}

	private static String hex(long id) {
		return "%016x".formatted(id);
	}

	/** The content of a file. */
	record Content(int format, MemberIdentity identity) {
	}

}
