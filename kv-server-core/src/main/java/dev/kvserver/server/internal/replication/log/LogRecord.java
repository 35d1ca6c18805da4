package dev.kvserver.server.internal.replication.log;

import com.google.protobuf.MessageLite;

/** A record of a {@link SegmentLog}. */
public interface LogRecord {

	/**
	 * Its position in the log.
	 * @return the index, from 1
	 */
	long index();

	/** The term it was appended in. */
	long term();

	MessageLite content();

}
