package dev.kvserver.server.internal.service.watch;

/**
 * Sends one response of a {@link WatchSink} in parts. Called on the loop's thread; must
 * not block.
 */
public interface PartSink {

	/** Sends the next part. The stream gets nothing else until the last one. */
	void send(ResponsePart part);

	/**
	 * Closes the stream with an error, since a compaction has removed the rest of the
	 * response.
	 */
	void abort();

}
