package dev.kvserver.raft.internal.autopilot;

import org.slf4j.event.Level;

/**
 * Something that the operator should know.
 *
 * @param level an error if writes are at stake, information if all goes as planned
 * @param text the same for as long as it lasts; empty for nothing
 */
record ClusterWarning(Level level, String text) {

	static ClusterWarning warning(String text) {
		return new ClusterWarning(Level.WARN, text);
	}

}
