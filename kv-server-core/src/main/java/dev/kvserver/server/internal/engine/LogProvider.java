package dev.kvserver.server.internal.engine;

/**
 * Provides the log of a server: either a private log ({@link OwnLog}), or a log that is
 * shared with other servers. The test class {@code LogContract} states what each log has
 * to guarantee.
 */
@FunctionalInterface
public interface LogProvider {

	/**
	 * Opens the data, {@linkplain LogContext#load loads} the state from it, and opens the
	 * consensus that continues this state. Called for each engine of a server, after the
	 * previous one was closed. May block. The engine closes the consensus once this
	 * method has returned it.
	 * @param context the engine's options and resources
	 * @return the log, which applies no new entries before its consensus is started
	 */
	OpenedLog open(LogContext context);

	/**
	 * Whether {@link #open} imports the snapshot that {@link LogContext#start()} names.
	 * If not, starting from a snapshot fails before the log is opened.
	 */
	default boolean supportsRestore() {
		return false;
	}

}
