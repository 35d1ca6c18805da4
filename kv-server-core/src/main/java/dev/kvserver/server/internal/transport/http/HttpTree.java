package dev.kvserver.server.internal.transport.http;

/**
 * The routes for all paths below a prefix. Thread-safe.
 */
public interface HttpTree {

	/**
	 * The prefix of the paths. If several trees match a path, the one with the longest
	 * prefix is used.
	 * @return the prefix, starting and ending with '/'
	 */
	String prefix();

	/** Whether the routes are also available over WebSocket. */
	default boolean supportsWebSocket() {
		return false;
	}

	/**
	 * Whether requests for a host name must be checked for DNS rebinding although they
	 * have no origin. That is needed if a GET returns data of the store.
	 * @param host the name in lower case, without a port
	 */
	default boolean checksHost(String host) {
		return false;
	}

	/**
	 * Finds the route of a request, or one that reports why there is none.
	 * @param method the method, in the client's spelling
	 * @param path a path below the prefix
	 * @return the route
	 */
	HttpRoute find(String method, String path);

}
