package dev.kvserver.raft.internal.patches;

/**
 * Replaces SOFAJRaft's {@code SignalHelper}. That class installs a handler for SIGUSR2,
 * which writes reports to the working directory. But the JVM uses this signal itself, for
 * example for its flight recorder.
 */
public final class JRaftSignals {

	private JRaftSignals() {
	}

	/**
	 * Called by SOFAJRaft before it installs the handler.
	 * @return {@code false}
	 */
	public static boolean supportSignal() {
		return false;
	}

}
