package dev.kvserver.server.extension;

/**
 * Provides the body of a response in parts. Called on an event loop: no method may block.
 */
public interface HttpStream {

	/**
	 * Starts to send. Called once, after the head of the response was written.
	 * @param sink sends the parts
	 */
	void start(HttpSink sink);

	/** Called when the sink is writable again. */
	void ready();

	/** Called when the client has disconnected. What is still sent is discarded. */
	void abandon();

}
