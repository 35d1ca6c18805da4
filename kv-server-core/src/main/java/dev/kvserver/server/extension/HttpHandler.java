package dev.kvserver.server.extension;

import java.util.concurrent.CompletionStage;

/**
 * Handles the requests of a route.
 */
@FunctionalInterface
public interface HttpHandler {

	/**
	 * Handles a request. The result can be completed later, on any thread. Only a
	 * {@link KvHttpHandler} may block.
	 * @param request the request
	 * @return the response; a failure results in status 500
	 */
	CompletionStage<KvHttpResponse> handle(KvHttpRequest request);

}
