package dev.kvserver.server.internal.service.watch;

/**
 * Sends one response of a {@link WatchSink} in parts. Called on the loop's thread; must
 * not block.
 */
public interface PartSink {

	/** Sends the next part. Nothing else is sent on the stream until the last part. */
	void send(ResponsePart part);

	/**
	 * Closes the stream with an error, since a compaction has removed the rest of the
	 * response.
	 */
	void abort();

}
