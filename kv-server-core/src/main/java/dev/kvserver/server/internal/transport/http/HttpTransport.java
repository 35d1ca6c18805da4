package dev.kvserver.server.internal.transport.http;

import dev.kvserver.server.extension.HttpSink;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends the response of an {@link Exchange} over HTTP/1 or HTTP/2. Responses have no
 * connection-specific headers. Called on the connection's event loop.
 */
public interface HttpTransport {

	/** Tells a client that waits for a status 100 (Continue) to send its body. */
	void sendContinue();

	/**
	 * Sends a whole response.
	 * @param response the response
	 */
	void send(FullHttpResponse response);

	/**
	 * Begins a response with a streamed body. The transport calls
	 * {@link Exchange#ready()} when the sink is writable again.
	 * @param head the status and the headers
	 * @return the sink for the body
	 */
	HttpSink stream(HttpResponse head);

	/**
	 * Ends a malformed request.
	 * @param response the response, {@code null} if the client gets none
	 */
	void refuse(@Nullable FullHttpResponse response);

	/** Called when {@link Exchange#wantsPart()} may have become {@code true}. */
	void onPartWanted();

}
