package dev.kvserver.api.internal.format;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * A release of KV Server, and the format levels that it reads and writes. One release
 * raises {@code maxLevel}, but {@code defaultLevel} is not raised until the following
 * release. That way, the data that a release writes can always be used by the release
 * before it.
 *
 * @param version the Maven version, for display only
 * @param minLevel the lowest level that it reads and writes; every release has the first
 * level here
 * @param defaultLevel the highest level that it activates
 * @param maxLevel the highest level that it reads and writes
 */
public record Build(String version, int minLevel, int defaultLevel, int maxLevel) {

	/** The level of the first release. */
	public static final int FIRST_LEVEL = 1;

	/** The build that is running. */
	public static final Build CURRENT = new Build(readVersion(), 1, 1, 1);

	private static final Pattern ENCODED = Pattern.compile("(\\d{1,9}) (\\d{1,9}) (\\d{1,9}) (.{1,200})");

	/**
	 * Parses the output of {@link #encode()}. Returns {@code null} for any other text.
	 */
	public static @Nullable Build decode(@Nullable String text) {
		Matcher parts = ENCODED.matcher(String.valueOf(text));
		return parts.matches() ? new Build(parts.group(4), Integer.parseInt(parts.group(1)),
				Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3))) : null;
	}

	/**
	 * Returns the text that peers send to each other. The format of this text never
	 * changes.
	 */
	public String encode() {
		return this.minLevel + " " + this.defaultLevel + " " + this.maxLevel + " " + this.version;
	}

	/**
	 * Returns a variant of this build that activates no level above the limit. A limit of
	 * 0 means no limit.
	 */
	public Build limitedTo(int limit) {
		return (limit == 0 || limit >= this.defaultLevel) ? this
				: new Build(this.version, this.minLevel, Math.max(this.minLevel, limit), this.maxLevel);
	}

	public boolean supports(int level) {
		return level >= this.minLevel && level <= this.maxLevel;
	}

	/**
	 * Rejects data whose format level this build does not support.
	 * @param what the start of a sentence, such as "The backup a.db"
	 * @param level the level of the data
	 * @param writer the version that wrote the data, empty if it is not known
	 * @throws UnsupportedFormatException if the level is not supported
	 */
	public void requireSupport(String what, int level, String writer) {
		if (!supports(level)) {
			throw new UnsupportedFormatException(what, level, writer, this);
		}
	}

	@Override
	public String toString() {
		String levels = (this.minLevel == this.maxLevel) ? "level " + this.maxLevel
				: "levels " + this.minLevel + " to " + this.maxLevel;
		return "KV Server " + this.version + " (format " + levels + ")";
	}

	// The version is read from a resource, because an application that merges JARs
	// replaces the manifest.
	private static String readVersion() {
		try (InputStream in = Build.class.getResourceAsStream("version.txt")) {
			return (in != null) ? new String(in.readAllBytes(), StandardCharsets.UTF_8).strip() : "unknown";
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
