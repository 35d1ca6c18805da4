package dev.kvserver.server.internal.replication.log;

/**
 * Receives the records of a {@link SegmentLog}.
 *
 * @param <M> the type of the messages
 */
@FunctionalInterface
public interface RecordSink<M> {

	/**
	 * Receives the next record.
	 * @param index its index
	 * @param term its term
	 * @param content the message
	 */
	void record(long index, long term, M content);

}
