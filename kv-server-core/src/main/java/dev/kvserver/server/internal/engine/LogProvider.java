package dev.kvserver.server.internal.engine;

/**
 * Provides the log of a server: its own ({@link OwnLog}), or one that it shares with
 * other servers. The test class {@code LogContract} states what each log has to
 * guarantee.
 */
@FunctionalInterface
public interface LogProvider {

	/**
	 * Opens the data, {@linkplain LogContext#load loads} the state from it, and opens the
	 * consensus that continues this state. Called for each engine of a server, after the
	 * previous one was closed. May block. The engine closes the consensus once this
	 * method has returned it.
	 * @param context what the engine offers to its log
	 * @return the log, which applies no new entries before its consensus is started
	 */
	OpenedLog open(LogContext context);

	/**
	 * Whether {@link #open} imports the snapshot that {@link LogContext#start()} names.
	 * If not, a start with a snapshot fails before the log is opened.
	 */
	default boolean supportsRestore() {
		return false;
	}

}
