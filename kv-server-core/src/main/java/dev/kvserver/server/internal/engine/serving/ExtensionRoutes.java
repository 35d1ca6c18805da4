package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;

/** Routes to the application's own handlers. */
final class ExtensionRoutes {

	/** The segments "." and "..". Only encoded ones are left when a route is chosen. */
	private static final Pattern DOTS = Pattern.compile("[/\\\\]\\.\\.?([/\\\\]|$)");

	private ExtensionRoutes() {
	}

	/** Returns the routes of handlers for a single path. */
	static List<HttpRoute> routes(List<KvHttpHandler> handlers) {
		List<HttpRoute> routes = new ArrayList<>();
		for (KvHttpHandler handler : handlers) {
			check(handler);
			if (!isTree(handler)) {
				handler.methods().forEach((method) -> routes.add(route(handler, method)));
			}
		}
		return routes;
	}

	/** Returns the handlers for all paths below a path. */
	static List<HttpTree> trees(List<KvHttpHandler> handlers) {
		Map<String, HttpTree> trees = new HashMap<>();
		for (KvHttpHandler handler : handlers) {
			if (isTree(handler) && trees.put(handler.path(), new Subtree(handler)) != null) {
				throw new IllegalArgumentException("Two HTTP handlers for " + handler.path());
			}
		}
		return List.copyOf(trees.values());
	}

	private static void check(KvHttpHandler handler) {
		if (!handler.path().startsWith("/") || handler.methods().isEmpty() || handler.maxBodyBytes() < 0) {
			throw new IllegalArgumentException("The HTTP handler " + handler + " for '" + handler.path()
					+ "' needs a path that starts with '/', at least one method, and a body size of 0 or more");
		}
	}

	private static boolean isTree(KvHttpHandler handler) {
		return handler.path().endsWith("/");
	}

	private static HttpRoute route(KvHttpHandler handler, String method) {
		return new HttpRoute(method, handler.path(), handler.maxBodyBytes(), handler);
	}

	/** A handler for all paths below a path. */
	private record Subtree(KvHttpHandler handler) implements HttpTree {

		@Override
		public String prefix() {
			return this.handler.path();
		}

		/**
		 * Rejects paths that leave the subtree by encoded dots, with which a handler that
		 * serves files could be made to read others.
		 */
		@Override
		public HttpRoute find(String method, String path) {
			if (DOTS.matcher(path).find()) {
				return HttpRoute.always(HttpReply.error(400, "Bad Request"));
			}
			if (this.handler.methods().contains(method)) {
				return route(this.handler, method);
			}
			HttpReply refused = HttpReply.error(405, "Method Not Allowed");
			return HttpRoute
				.always(refused.with("Allow", String.join(", ", this.handler.methods().stream().sorted().toList())));
		}

	}

}
