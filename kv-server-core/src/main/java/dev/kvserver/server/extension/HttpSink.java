package dev.kvserver.server.extension;

import com.google.protobuf.ByteString;

/**
 * Sends the body of a response in parts. Any thread may call it, but only one at a time.
 */
public interface HttpSink {

	/**
	 * Whether the client keeps up. Data that is written while it does not is buffered in
	 * memory.
	 * @return {@code false} when too much data is waiting to be sent, until
	 * {@link HttpStream#ready()} is called
	 */
	boolean isWritable();

	/**
	 * Sends a part at once, as one chunk in HTTP/1.1.
	 * @param piece the bytes, may be empty
	 */
	void write(ByteString piece);

	/** Ends the response. Nothing may be written after it. */
	void end();

}
