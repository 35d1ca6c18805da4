package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.CompletionStage;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;

/**
 * Handles the requests of a route.
 */
@FunctionalInterface
public interface HttpHandler {

	/**
	 * Must not block. The result can complete on any thread; a failure results in status
	 * 500.
	 */
	CompletionStage<KvHttpResponse> handle(ReceivedRequest request);

}
