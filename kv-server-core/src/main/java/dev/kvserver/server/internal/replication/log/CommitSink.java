package dev.kvserver.server.internal.replication.log;

import java.util.List;

/**
 * Receives committed entries from the log, in order.
 */
public interface CommitSink {

	/**
	 * Receives entries that are durable. Called on the log thread; may block.
	 * @param batch at least one entry, with consecutive indexes that follow the previous
	 * batch
	 */
	void committed(List<LogEntry> batch);

}
