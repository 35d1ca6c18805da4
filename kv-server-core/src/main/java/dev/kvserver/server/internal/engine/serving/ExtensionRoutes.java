package dev.kvserver.server.internal.engine.serving;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

import com.google.common.util.concurrent.MoreExecutors;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.engine.Workers;
import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;
import dev.kvserver.server.internal.transport.http.Exchange;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;
import dev.kvserver.server.internal.transport.http.PendingReply;

/** Routes to the application's own handlers, which are never called on an event loop. */
final class ExtensionRoutes {

	/**
	 * Matches the path segments "." and "..". By the time a route is chosen, they can
	 * only occur if the client has percent-encoded them.
	 */
	private static final Pattern DOTS = Pattern.compile("[/\\\\]\\.\\.?([/\\\\]|$)");

	private final List<KvHttpHandler> handlers;

	private final ExtensionThreads threads;

	/** Counts the requests that handlers still hold after the client disconnected. */
	private final MemoryBudget retained;

	ExtensionRoutes(List<KvHttpHandler> handlers, Workers workers) {
		handlers.forEach(ExtensionRoutes::check);
		this.handlers = handlers;
		this.threads = workers.extensions();
		this.retained = workers.gateway().retained();
	}

	/** Returns the routes of handlers for a single path. */
	List<HttpRoute> routes() {
		return this.handlers.stream()
			.filter((handler) -> !handlesSubpaths(handler))
			.flatMap((handler) -> byMethod(handler).values().stream())
			.toList();
	}

	/** Returns the handlers for all paths below a path. */
	List<HttpTree> trees() {
		Map<String, HttpTree> trees = new HashMap<>();
		for (KvHttpHandler handler : this.handlers) {
			if (handlesSubpaths(handler)
					&& trees.put(handler.path(), new Subtree(handler.path(), byMethod(handler))) != null) {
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

	private static boolean handlesSubpaths(KvHttpHandler handler) {
		return handler.path().endsWith("/");
	}

	private Map<String, HttpRoute> byMethod(KvHttpHandler handler) {
		Map<String, HttpRoute> routes = new TreeMap<>();
		for (String method : handler.methods()) {
			routes.put(method, new HttpRoute(method, handler.path(), handler.maxBodyBytes(),
					(request) -> handle(handler, request)));
		}
		return routes;
	}

	private CompletionStage<KvHttpResponse> handle(KvHttpHandler handler, KvHttpRequest request) {
		RequestMemory memory = new RequestMemory(this.retained, MemoryAccount.arrayBytes(Exchange.sizeBytes(request)));
		if (this.threads.isOverloaded()
				|| (memory.requestBytes() > RequestMemory.SMALL_BYTES && this.retained.isOverdrawn())) {
			return CompletableFuture.completedFuture(KvHttpResponse.error(503, "Service Unavailable"));
		}
		PendingReply pending = new PendingReply(memory::take, true);
		call(handler, request, memory).whenComplete((reply, failure) -> Futures.complete(pending, reply, failure));
		return pending;
	}

	private CompletionStage<KvHttpResponse> call(KvHttpHandler handler, KvHttpRequest request, RequestMemory memory) {
		Executor executor = this.threads.executor();
		return CompletableFuture.supplyAsync(() -> handler.handle(request), executor)
			.whenComplete((reply, failure) -> memory.release())
			.thenCompose((reply) -> reply)
			.thenApply((reply) -> streamingOn(executor, reply));
	}

	/** Makes a response's stream, if there is one, run its callbacks on the executor. */
	private static KvHttpResponse streamingOn(Executor executor, KvHttpResponse reply) {
		HttpStream stream = reply.stream();
		if (stream == null) {
			return reply;
		}
		return new KvHttpResponse(reply.status(), reply.headers(), reply.body(),
				new SerialStream(stream, MoreExecutors.newSequentialExecutor(executor)));
	}

	/** A body whose methods are called by an executor. */
	private static final class SerialStream implements HttpStream {

		private final HttpStream stream;

		private final Executor serial;

		SerialStream(HttpStream stream, Executor serial) {
			this.stream = stream;
			this.serial = serial;
		}

		@Override
		public void start(HttpSink sink) {
			this.serial.execute(() -> this.stream.start(sink));
		}

		@Override
		public void ready() {
			this.serial.execute(this.stream::ready);
		}

		@Override
		public void abandon() {
			this.serial.execute(this.stream::abandon);
		}

	}

	/** The routes for all paths below a path, sorted by HTTP method. */
	private static final class Subtree implements HttpTree {

		private final String prefix;

		private final Map<String, HttpRoute> routes;

		Subtree(String prefix, Map<String, HttpRoute> routes) {
			this.prefix = prefix;
			this.routes = routes;
		}

		@Override
		public String prefix() {
			return this.prefix;
		}

		/**
		 * Rejects paths that escape the subtree with percent-encoded dots, which could
		 * trick a handler that serves files into reading other files.
		 */
		@Override
		public HttpRoute find(String method, String path) {
			if (DOTS.matcher(path).find()) {
				return HttpRoute.always(KvHttpResponse.error(400, "Bad Request"));
			}
			HttpRoute route = this.routes.get(method);
			if (route != null) {
				return route;
			}
			KvHttpResponse refused = KvHttpResponse.error(405, "Method Not Allowed");
			return HttpRoute.always(refused.with("Allow", String.join(", ", this.routes.keySet())));
		}

	}

}
