package dev.kvserver.api.internal.format;

import dev.kvserver.api.internal.ActionableException;

/**
 * Thrown when data is intact, but requires a different release of KV Server or of a
 * library. Callers must not treat the data as damaged by discarding or replacing it, and
 * retrying does not help.
 */
public final class UnsupportedFormatException extends ActionableException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception from whole sentences, each ending in a period.
	 * @param problem what is not supported, with both versions
	 * @param remedy what the user can do
	 */
	public UnsupportedFormatException(String problem, String remedy) {
		super(problem, " ", remedy);
	}

	/**
	 * Creates the exception for a format level that a build does not support.
	 * @param what the start of a sentence, such as "The backup a.db"
	 * @param level the level of the data
	 * @param writer the version that wrote the data, empty if it is not known
	 * @param reader the build that rejects it
	 */
	public UnsupportedFormatException(String what, int level, String writer, Build reader) {
		this(what + " has format level " + level + (writer.isEmpty() ? "" : ", written by KV Server " + writer)
				+ ", for which " + reader + " is too " + ((level > reader.maxLevel()) ? "old." : "new."),
				"The data is intact. Run "
						+ (writer.isEmpty() ? "a release that supports level " + level : "KV Server " + writer)
						+ ", and move by one release at a time.");
	}

}
