package dev.kvserver.server.extension;

import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * An HTTP handler that the application adds to the client port, like etcd's user
 * handlers. The handler and its {@link HttpStream} run on the thread pool for
 * {@link KvServerInterceptor}s and may block. The response can be completed on any
 * thread. Callers are not authenticated.
 * <p>
 * If several handlers match, the one with the longest path is called. The server's own
 * paths, such as {@code /version}, cannot be used.
 */
public interface KvHttpHandler {

	/**
	 * Returns the path of the handler.
	 * @return a path that starts with '/'; if it also ends with '/', the handler is
	 * called for all paths below it
	 */
	String path();

	/**
	 * Handles a request.
	 * @param request the request
	 * @return the response; a failure results in status 500
	 */
	CompletionStage<KvHttpResponse> handle(KvHttpRequest request);

	/**
	 * Returns the HTTP methods that the handler accepts. Requests with other methods get
	 * status 405. The server itself responds to OPTIONS requests.
	 * @return the methods in upper case, not empty
	 */
	default Set<String> methods() {
		return Set.of("GET");
	}

	/**
	 * Returns the maximum size of request bodies. Larger requests get status 413.
	 * @return bytes, 0 for no body
	 */
	default int maxBodyBytes() {
		return 0;
	}

}
