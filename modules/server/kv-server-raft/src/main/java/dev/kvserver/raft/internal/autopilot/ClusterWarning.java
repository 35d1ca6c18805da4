package dev.kvserver.raft.internal.autopilot;

import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.slf4j.event.Level;

/**
 * Something that the operator should know.
 *
 * @param level an error if writes are at stake, information if all goes as planned
 * @param text empty for nothing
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

	/** Returns what stays the same for as long as the warning lasts. */
	String subject() {
		return EpochHistory.withoutDescriptions(this.text);
	}

}
