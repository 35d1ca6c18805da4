package dev.kvserver.server.internal.replication.apply;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * A version without patch level, such as the version of a cluster.
 *
 * @param major the major version
 * @param minor the minor version; -1 if {@link #below()} was called on a version such as
 * 4.0
 */
public record MinorVersion(long major, long minor) implements Comparable<MinorVersion> {

	/** A semantic version with an optional patch level, as in etcd. */
	private static final Pattern VERSION = Pattern
		.compile("(\\d{1,18})\\.(\\d{1,18})(?:\\.\\d{1,18}(?:-[0-9A-Za-z.-]*)?(?:\\+[0-9A-Za-z.-]*)?)?");

	/**
	 * Parses a version.
	 * @param text for example {@code 3.7} or {@code 3.7.2}
	 * @return the version, {@code null} if the text is invalid
	 */
	public static @Nullable MinorVersion parse(String text) {
		Matcher parts = VERSION.matcher(text);
		return parts.matches() ? new MinorVersion(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
				: null;
	}

	/** Returns the previous minor version, to which a cluster can be downgraded. */
	public MinorVersion below() {
		return new MinorVersion(this.major, this.minor - 1);
	}

	/**
	 * Returns the short form.
	 * @return for example {@code 3.7}
	 */
	public String label() {
		return this.major + "." + this.minor;
	}

	@Override
	public int compareTo(MinorVersion other) {
		return (this.major != other.major) ? Long.compare(this.major, other.major)
				: Long.compare(this.minor, other.minor);
	}

	/** The long form, for example {@code 3.7.0}. */
	@Override
	public String toString() {
		return label() + ".0";
	}

}
