package dev.kvserver.api.internal.format;

/**
 * Data is intact, but needs another release of KV Server or of a library. It is not
 * damage: nothing may be discarded or replaced for it, and trying again does not help.
 */
public final class UnsupportedFormatException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String problem;

	private final String remedy;

	/**
	 * Creates the exception from whole sentences, each with its full stop.
	 * @param problem what is not supported, with both versions
	 * @param remedy what the user can do
	 */
	public UnsupportedFormatException(String problem, String remedy) {
		super(problem + " " + remedy);
		this.problem = problem;
		this.remedy = remedy;
	}

	/**
	 * Creates the exception for a level outside the range of a build.
	 * @param what the start of a sentence, such as "The backup a.db"
	 * @param level the level of the data
	 * @param writer the version that wrote the data, empty if it is not known
	 * @param reader the build that refuses it
	 */
	public UnsupportedFormatException(String what, int level, String writer, Build reader) {
		this(what + " has format level " + level + (writer.isEmpty() ? "" : ", written by KV Server " + writer)
				+ ", for which " + reader + " is too " + ((level > reader.maxLevel()) ? "old." : "new."),
				"The data is intact. Run "
						+ (writer.isEmpty() ? "a release that supports level " + level : "KV Server " + writer)
						+ ", and move by one release at a time.");
	}

	public String problem() {
		return this.problem;
	}

	public String remedy() {
		return this.remedy;
	}

}
