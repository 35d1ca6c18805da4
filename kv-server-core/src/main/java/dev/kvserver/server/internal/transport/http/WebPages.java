package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;

/**
 * The server's own web pages, for which the rules of {@link AccessCheck} are stricter.
 */
public final class WebPages {

	/** The files; the prefix is one name between slashes. */
	private final HttpTree files;

	/** The API that the pages call, below the prefix of the files. */
	private final HttpTree api;

	public WebPages(HttpTree files, HttpTree api) {
		this.files = files;
		this.api = api;
	}

	public HttpTree files() {
		return this.files;
	}

	public HttpTree api() {
		return this.api;
	}

	boolean contains(String path) {
		return path.startsWith(this.files.prefix());
	}

	/**
	 * Returns the path of the route that serves a path. The pages get {@code /health}
	 * below their API, since a proxy may pass on nothing else.
	 */
	String resolve(String path) {
		return (contains(path) && path.equals(this.api.prefix() + "health")) ? "/health" : path;
	}

	/** Whether a path is the prefix without its last slash. */
	boolean lacksSlash(String path) {
		return this.files.prefix().length() == path.length() + 1 && this.files.prefix().startsWith(path);
	}

	/**
	 * Redirects from a top-level path to the pages. The location is relative, since a
	 * proxy may offer the server under any path.
	 */
	KvHttpResponse redirect() {
		return new KvHttpResponse(307, Map.of("Location", this.files.prefix().substring(1)), ByteString.EMPTY);
	}

	/** Rejects other routes that would hide a part of the pages, or be hidden by them. */
	void checkOthers(List<HttpRoute> routes, List<HttpTree> trees) {
		for (String path : Stream.concat(routes.stream().map(HttpRoute::path), trees.stream().map(HttpTree::prefix))
			.toList()) {
			if (contains(path) || lacksSlash(path)) {
				throw new IllegalArgumentException("The HTTP handler for " + path + " conflicts with the web UI at "
						+ this.files.prefix() + ". Give the handler another path, or turn the web UI off "
						+ "(for the console: 'kv.console.enabled=false').");
			}
		}
	}

	/**
	 * Keeps browsers from guessing the type of a response, and from caching it unless it
	 * has its own {@code Cache-Control} header.
	 */
	static KvHttpResponse protect(KvHttpResponse reply) {
		KvHttpResponse typed = reply.with("X-Content-Type-Options", "nosniff");
		return reply.headers().containsKey("Cache-Control") ? typed : typed.with("Cache-Control", "no-store");
	}

}
