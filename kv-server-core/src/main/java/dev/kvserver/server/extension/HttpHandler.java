package dev.kvserver.server.extension;

import java.util.concurrent.CompletionStage;

/**
 * Handles the requests of a route.
 */
@FunctionalInterface
public interface HttpHandler {

	/**
	 * Handles a request. Called on an event loop, so it must not block. Slow work
	 * completes the result later, on any thread.
	 * @param query the request
	 * @return the response; a failure results in status 500
	 */
	CompletionStage<HttpReply> handle(HttpQuery query);

}
