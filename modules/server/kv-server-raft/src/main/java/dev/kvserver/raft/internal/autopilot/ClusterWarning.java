package dev.kvserver.raft.internal.autopilot;

import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.slf4j.event.Level;

/**
 * Something that the operator should know.
 *
 * @param level an error if writes are at stake, information if all goes as planned
 * @param text empty for nothing
 */
record ClusterWarning(Level level, String text) {

	static ClusterWarning warning(String text) {
		return new ClusterWarning(Level.WARN, text);
	}

	/** Returns what stays the same for as long as the warning lasts. */
	String subject() {
		return EpochHistory.withoutDescriptions(this.text);
	}

}
