package dev.kvserver.raft.internal.autopilot;

import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.slf4j.event.Level;

/**
 * Something that the operator should know.
 *
 * @param level ERROR if writes could be lost, INFO if no action is needed
 * @param text the message; empty if there is no warning
 * @param normalWhileForming whether it is to be expected until a new cluster has formed
 */
record ClusterWarning(Level level, String text, boolean normalWhileForming) {

	ClusterWarning(Level level, String text) {
		this(level, text, false);
	}

	/** Creates a warning that this replica waits, usually for the others. */
	static ClusterWarning waiting(String text) {
		return new ClusterWarning(Level.WARN, text, true);
	}

	static ClusterWarning warning(String text) {
		return new ClusterWarning(Level.WARN, text);
	}

	/**
	 * Returns the text without its changing details, to identify the warning over time.
	 */
	String subject() {
		return EpochHistory.withoutDescriptions(this.text);
	}

}
