package dev.kvserver.etcd.internal.log;

import java.io.IOException;

/** An output for lines of the log. Called by one thread at a time. */
@FunctionalInterface
interface LogOutput {

	/**
	 * Writes a line.
	 * @param level its level
	 * @param line the line with its line break, in UTF-8
	 * @throws IOException if it cannot be written
	 */
	void write(LogLevel level, byte[] line) throws IOException;

	/** Closes the file, if this output has opened one. */
	default void close() throws IOException {
	}

}
