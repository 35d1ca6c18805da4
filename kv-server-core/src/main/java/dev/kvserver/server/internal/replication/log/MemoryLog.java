package dev.kvserver.server.internal.replication.log;

import java.util.List;

import dev.kvserver.server.internal.support.metrics.LogMetrics;

/**
 * The log for an in-memory store. It only counts entries, since none has to survive the
 * process.
 */
public final class MemoryLog implements Log {

	private final LogMetrics metrics = new LogMetrics();

	private final long term;

	private volatile long lastIndex;

	/**
	 * Creates the log of a store, in a new term.
	 * @param appliedIndex the index of the last entry that was applied, 0 for none
	 * @param appliedTerm its term, 0 for none
	 */
	public MemoryLog(long appliedIndex, long appliedTerm) {
		this.lastIndex = appliedIndex;
		this.term = (appliedIndex >= FIRST_INDEX) ? appliedTerm + 1 : FIRST_TERM;
	}

	@Override
	public long term() {
		return this.term;
	}

	@Override
	public long lastIndex() {
		return this.lastIndex;
	}

	@Override
	public void append(List<LogEntry> batch) {
		this.lastIndex = batch.get(batch.size() - 1).index();
	}

	@Override
	public void replay(long afterIndex, CommitSink sink) {
		// There are no entries.
	}

	@Override
	public LogMetrics metrics() {
		return this.metrics;
	}

	@Override
	public void close() {
		// There are no resources.
	}

}
