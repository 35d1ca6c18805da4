package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.extension.KvHttpResponse;

/**
 * A method and a path, and the handler for them.
 *
 * @param method the method, upper case; {@code *} for all methods without a route of
 * their own
 * @param path the whole path
 * @param maxBodyBytes the maximum size of the body, 0 if the handler needs none; larger
 * bodies are rejected with status 413
 * @param readsBody whether the handler is called when the head has arrived, and reads a
 * body of any length itself
 * @param onlyAwaitsServer whether the response to a complete request only waits for the
 * server's own work, and never for another client or for an event
 * @param handler the handler
 */
public record HttpRoute(String method, String path, int maxBodyBytes, boolean readsBody, boolean onlyAwaitsServer,
		HttpHandler handler) {

	/** Creates a route whose response may wait for any length of time. */
	public HttpRoute(String method, String path, int maxBodyBytes, boolean readsBody, HttpHandler handler) {
		this(method, path, maxBodyBytes, readsBody, false, handler);
	}

	/**
	 * Creates a route with a handler that is called when the body is complete.
	 * @param method the method, upper case
	 * @param path the whole path
	 * @param maxBodyBytes the maximum size of the body, 0 for none
	 * @param handler the handler
	 */
	public HttpRoute(String method, String path, int maxBodyBytes, HttpHandler handler) {
		this(method, path, maxBodyBytes, false, handler);
	}

	/** Matches all methods without a route of their own. */
	static final String ANY = "*";

	/** Returns a copy that {@link #onlyAwaitsServer()}. */
	public HttpRoute awaitingOnlyServer() {
		return new HttpRoute(this.method, this.path, this.maxBodyBytes, this.readsBody, true, this.handler);
	}

	/** A route with a fixed response, for any method and path. */
	public static HttpRoute always(KvHttpResponse reply) {
		return new HttpRoute("", "", 0, (query) -> CompletableFuture.completedFuture(reply));
	}

	/**
	 * A route without body for all methods that have no route of their own.
	 * @param path the whole path
	 * @param handler the handler
	 * @return the route
	 */
	public static HttpRoute any(String path, HttpHandler handler) {
		return new HttpRoute(ANY, path, 0, handler);
	}

	/**
	 * A route for GET without body.
	 * @param path the whole path
	 * @param handler the handler
	 * @return the route
	 */
	public static HttpRoute get(String path, HttpHandler handler) {
		return new HttpRoute("GET", path, 0, handler);
	}

}
