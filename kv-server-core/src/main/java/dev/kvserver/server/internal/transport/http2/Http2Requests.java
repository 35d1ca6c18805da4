package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.Nullable;

/**
 * Creates a stream for each request on a connection. Called on the connection's event
 * loop.
 */
@FunctionalInterface
public interface Http2Requests {

	/**
	 * Called when a request starts.
	 * @param connection the connection
	 * @param id the id of the request's stream
	 * @param head the request's head, which other requests with the same fields may share
	 * @param timeout the value of {@code grpc-timeout}, {@code null} if there is none
	 * @return the stream that handles the request
	 */
	Http2Stream open(Http2Connection connection, int id, Http2Head head, @Nullable String timeout);

}
