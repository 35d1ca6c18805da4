package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.Nullable;

/** Creates the streams for the requests of a connection, on its event loop. */
@FunctionalInterface
public interface Http2Requests {

	/**
	 * Called when a request starts.
	 * @param connection the connection
	 * @param id the id of its stream
	 * @param head the head, shared with equal requests
	 * @param timeout the value of {@code grpc-timeout}, {@code null} if there is none
	 * @return the stream that handles the request
	 */
	Http2Stream open(Http2Connection connection, int id, Http2Head head, @Nullable String timeout);

}
