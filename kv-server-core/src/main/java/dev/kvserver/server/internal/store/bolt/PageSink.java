package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;

/** Receives the pages of a file in order. */
@FunctionalInterface
public interface PageSink {

	/**
	 * Receives the next pages.
	 * @param pages a page with its overflow pages; the buffer is reused after the call
	 */
	void write(ByteBuffer pages);

}
