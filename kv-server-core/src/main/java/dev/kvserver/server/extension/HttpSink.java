package dev.kvserver.server.extension;

import com.google.protobuf.ByteString;

/**
 * Sends the body of a response in parts. Any thread may call it, but only one at a time.
 */
public interface HttpSink {

	/**
	 * Whether the client is reading the response fast enough. Data that is written while
	 * this method returns {@code false} is buffered in memory.
	 * @return {@code false} if too much data is waiting to be sent. The result then stays
	 * {@code false} until {@link HttpStream#ready()} is called
	 */
	boolean isWritable();

	/**
	 * Sends a part immediately, as one chunk in HTTP/1.1.
	 * @param piece the bytes, may be empty
	 */
	void write(ByteString piece);

	/** Ends the response. Nothing may be written afterwards. */
	void end();

}
