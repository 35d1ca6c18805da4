package dev.kvserver.server.extension;

/**
 * Provides the body of a response in parts. Its methods are called one at a time. Only
 * the stream of a {@link KvHttpHandler} may block.
 */
public interface HttpStream {

	/**
	 * Starts to send. Called once, after the head of the response was written.
	 * @param sink sends the parts
	 */
	void start(HttpSink sink);

	/** Called when the sink is writable again. */
	void ready();

	/**
	 * Called when the client has disconnected, and for HEAD in place of {@link #start}.
	 * What is still sent is discarded.
	 */
	void abandon();

	/**
	 * Whether the body is finite, so that only a slow client can delay its end.
	 * @return {@code true} to go on if the client has only closed its output, which
	 * otherwise counts as a disconnection
	 */
	default boolean isFinite() {
		return false;
	}

}
