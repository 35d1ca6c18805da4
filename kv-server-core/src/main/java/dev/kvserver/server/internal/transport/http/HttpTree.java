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
	default boolean speaksWebSocket() {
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
