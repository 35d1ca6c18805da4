package dev.kvserver.server.extension;

/**
 * Provides the body of a response in parts. The stream's methods are called one at a
 * time. They may block only if the stream was returned by a {@link KvHttpHandler}.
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
	 * Called when the client has disconnected. For a HEAD request, this method is called
	 * instead of {@link #start}. Any data written afterwards is discarded.
	 */
	void abandon();

	/**
	 * Whether the body is finite, which means that the response ends as soon as the
	 * client has read all of it.
	 * @return {@code true} to keep sending after the client has half-closed the
	 * connection; {@code false} to treat a half-close as a disconnect
	 */
	default boolean isFinite() {
		return false;
	}

}
