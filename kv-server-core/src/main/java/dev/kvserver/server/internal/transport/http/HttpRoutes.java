package dev.kvserver.server.internal.transport.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.options.HttpAccess;
import org.jspecify.annotations.Nullable;

/**
 * The routes of an HTTP server. Thread-safe.
 */
public final class HttpRoutes {

	private static final String BEARER = "Bearer ";

	private static final KvHttpResponse NO_CONTENT = new KvHttpResponse(200, Map.of(), ByteString.EMPTY);

	private static final KvHttpResponse NOT_FOUND = KvHttpResponse.error(404, "404 page not found");

	private static final KvHttpResponse STARTING = KvHttpResponse.error(503, "the application is starting");

	private static final String OLD_PREFIX = "/v3beta/";

	private static final String GATEWAY = "/v3/";

	private static final KvHttpResponse NAME_IGNORED = KvHttpResponse.error(400,
			"CommonName of client sending a request against gateway will be ignored and not used as expected");

	private static final Pattern METRICS = Pattern.compile("/metrics|/health|/(livez|readyz)(/.*)?");

	private static final Pattern PUBLIC = Pattern.compile("/version|/health|/(livez|readyz)(/.*)?");

	/** Replaced as a whole when routes are added. */
	private volatile Table table;

	private final BooleanSupplier authEnabled;

	private volatile BiConsumer<String, MemoryAccount> tokens = (token, account) -> {
	};

	private final boolean forBrowsers;

	private final @Nullable WebPages pages;

	/**
	 * Creates the table.
	 * @param routes the routes, no two for the same method and path
	 * @param trees the routes below prefixes, for paths that have no route; no two for
	 * the same prefix
	 * @param authEnabled whether authentication is enabled. The gateway then rejects
	 * clients with a common name in their certificate, since it ignores certificates
	 * @param pages the server's own web pages, {@code null} for none
	 */
	public HttpRoutes(List<HttpRoute> routes, List<HttpTree> trees, BooleanSupplier authEnabled,
			@Nullable WebPages pages) {
		this(routes, trees, authEnabled, true, pages);
	}

	/**
	 * An empty table that is not for browsers, so {@link HttpAccess} does not apply.
	 * @return the table, to be {@linkplain #complete completed}
	 */
	public static HttpRoutes withoutBrowsers() {
		HttpRoutes routes = withoutBrowsers(List.of());
		routes.expectMore();
		return routes;
	}

	/** Creates a table without a gateway, so the state of auth is irrelevant. */
	private static HttpRoutes withoutBrowsers(List<HttpRoute> routes) {
		return new HttpRoutes(routes, List.of(), () -> false, false, null);
	}

	private HttpRoutes(List<HttpRoute> routes, List<HttpTree> trees, BooleanSupplier authEnabled, boolean forBrowsers,
			@Nullable WebPages pages) {
		this.authEnabled = authEnabled;
		this.forBrowsers = forBrowsers;
		this.pages = pages;
		this.table = Table.of(List.of(), (pages != null) ? List.of(pages.files(), pages.api()) : List.of());
		complete(routes, trees);
	}

	/** Sets the check that marks an account as authenticated if a token is valid. */
	public void checkTokensWith(BiConsumer<String, MemoryAccount> check) {
		this.tokens = check;
	}

	/**
	 * Checks the token of a request before its body is read. The interceptors only run
	 * afterwards, so the body would otherwise count toward the small share of
	 * unauthenticated callers. A password takes too long to check here.
	 * @param authorization the value of the header {@code Authorization}, if there is one
	 */
	void noteLogin(@Nullable String authorization, MemoryAccount account) {
		if (authorization != null && !authorization.startsWith("Basic ") && account.isUnauthenticated()) {
			this.tokens.accept(
					authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : authorization,
					account);
		}
	}

	/**
	 * Responds to unknown paths with status 503 instead of 404 until {@link #complete} is
	 * called.
	 */
	public void expectMore() {
		this.table = new Table(this.table.routes(), this.table.trees(), true);
	}

	/**
	 * Adds the missing routes.
	 * @param routes the routes, no two for the same method and path
	 * @param trees as for the constructor
	 * @throws IllegalArgumentException if a route already exists
	 */
	public void complete(List<HttpRoute> routes, List<HttpTree> trees) {
		if (this.pages != null) {
			this.pages.checkOthers(routes, trees);
		}
		Table before = this.table;
		List<HttpRoute> allRoutes = new ArrayList<>(routes);
		before.all().forEach(allRoutes::add);
		List<HttpTree> allTrees = new ArrayList<>(before.trees());
		allTrees.addAll(trees);
		this.table = Table.of(allRoutes, allTrees);
	}

	/**
	 * Returns the routes for monitoring: metrics and health. As in etcd, scrapers may use
	 * any host name, whatever {@link HttpAccess} lists.
	 * @return a smaller table
	 */
	public HttpRoutes forMetrics() {
		return subset(METRICS.asMatchPredicate());
	}

	/**
	 * Returns the routes of {@link #forMetrics()} and {@code /version}, for a server that
	 * has no other port for that path.
	 * @return a smaller table
	 */
	public HttpRoutes forMetricsAndVersion() {
		return subset(METRICS.asMatchPredicate().or("/version"::equals));
	}

	private HttpRoutes subset(Predicate<String> paths) {
		return withoutBrowsers(this.table.all().filter((route) -> paths.test(route.path())).toList());
	}

	/** Whether web pages may send requests, as far as {@link HttpAccess} allows it. */
	boolean allowsBrowsers() {
		return this.forBrowsers;
	}

	/** Whether a request is for the server's own web pages. */
	boolean isPageRequest(RequestTarget target) {
		return this.pages != null && this.pages.contains(target.routed());
	}

	/**
	 * Whether a request is for a single route that a browser may not reach under an
	 * unknown host name, such as the metrics or a handler of the application.
	 */
	boolean isHiddenFromRebinding(RequestTarget target) {
		String path = target.routed();
		return this.table.routes().containsKey(path) && !path.startsWith(GATEWAY) && !PUBLIC.matcher(path).matches();
	}

	/** See {@link HttpTree#checksHost}. */
	boolean checksHost(RequestTarget target, String host) {
		HttpTree tree = this.table.tree(target.routed());
		return tree != null && tree.checksHost(host);
	}

	/**
	 * Finds the route of a request, or one that reports why there is none. If browsers
	 * are allowed, OPTIONS is allowed for every path.
	 * @param method the request's method
	 * @param target the request's target
	 * @return the route
	 */
	HttpRoute find(String method, RequestTarget target) {
		if (this.forBrowsers && method.equals("OPTIONS")) {
			return HttpRoute.always(NO_CONTENT);
		}
		String redirect = target.redirect();
		if (redirect != null) {
			return HttpRoute.always(redirect(method, redirect));
		}
		String path = (this.pages != null) ? this.pages.resolve(current(target.routed())) : current(target.routed());
		Table now = this.table;
		TreeMap<String, HttpRoute> byMethod = now.routes().get(path);
		if (byMethod == null) {
			HttpTree tree = now.tree(path);
			// An application that is starting may still add a handler for the root.
			boolean freeRoot = path.equals("/") && tree == null && !now.expectsMore() && isRead(method);
			if (this.pages != null && (freeRoot || this.pages.lacksSlash(path))) {
				return HttpRoute.always(this.pages.redirect());
			}
			if (tree != null) {
				return tree.find(method, current(target.path()));
			}
			// Like Go's router, redirect if the path only exists with a trailing slash.
			return HttpRoute
				.always((now.tree(path + '/') != null) ? redirect(method, target.withSlash()) : now.nothing());
		}
		HttpRoute route = byMethod.getOrDefault(method, byMethod.get(HttpRoute.ANY));
		return (route != null) ? route : HttpRoute.always(methodNotAllowed(byMethod));
	}

	/**
	 * Checks a client that has presented a certificate.
	 * @param target the target of its request
	 * @param commonName the common name of the certificate, {@code null} unless it names
	 * a user
	 * @return the response if the client is rejected, {@code null} otherwise
	 */
	@Nullable KvHttpResponse refusal(RequestTarget target, @Nullable String commonName) {
		boolean refused = commonName != null && !commonName.isEmpty() && current(target.routed()).startsWith(GATEWAY)
				&& this.table.tree(GATEWAY) != null && this.authEnabled.getAsBoolean();
		return refused ? NAME_IGNORED : null;
	}

	private static String current(String path) {
		return path.startsWith(OLD_PREFIX) ? GATEWAY + path.substring(OLD_PREFIX.length()) : path;
	}

	/**
	 * Finds the route of a request that comes over a WebSocket.
	 * @param target the request's target
	 * @return the route, or {@code null} if there is no WebSocket at the path
	 */
	@Nullable HttpRoute findForWebSocket(RequestTarget target) {
		HttpTree tree = (target.redirect() == null) ? this.table.tree(current(target.routed())) : null;
		return (tree != null && tree.supportsWebSocket()) ? tree.find("POST", current(target.path())) : null;
	}

	private static KvHttpResponse redirect(String method, String location) {
		KvHttpResponse bare = new KvHttpResponse(307, Map.of(), ByteString.EMPTY).with("Location", location);
		if (!isRead(method)) {
			return bare;
		}
		String escaped = location.replace("&", "&amp;")
			.replace("<", "&lt;")
			.replace(">", "&gt;")
			.replace("\"", "&#34;")
			.replace("'", "&#39;");
		return new KvHttpResponse(307, bare.headers(),
				ByteString.copyFromUtf8("<a href=\"" + escaped + "\">Temporary Redirect</a>.\n\n"))
			.with("Content-Type", "text/html; charset=utf-8");
	}

	private static boolean isRead(String method) {
		return method.equals("GET") || method.equals("HEAD");
	}

	private static KvHttpResponse methodNotAllowed(Map<String, HttpRoute> byMethod) {
		return KvHttpResponse.error(405, "Method Not Allowed").with("Allow", String.join(", ", byMethod.keySet()));
	}

	/**
	 * An immutable set of routes.
	 *
	 * @param routes by path, then by method, sorted for the Allow header
	 * @param trees those with the longest prefix first
	 * @param expectsMore whether routes will be added
	 */
	private record Table(Map<String, TreeMap<String, HttpRoute>> routes, List<HttpTree> trees, boolean expectsMore) {

		static Table of(List<HttpRoute> routes, List<HttpTree> trees) {
			Map<String, TreeMap<String, HttpRoute>> table = new HashMap<>();
			for (HttpRoute route : routes) {
				HttpRoute other = table.computeIfAbsent(route.path(), (path) -> new TreeMap<>())
					.put(route.method(), route);
				if (other != null) {
					throw new IllegalArgumentException("Two routes for " + route.method() + ' ' + route.path());
				}
			}
			List<HttpTree> sorted = trees.stream()
				.sorted(Comparator.comparing((HttpTree tree) -> tree.prefix().length()).reversed())
				.toList();
			return new Table(table, sorted, false);
		}

		Stream<HttpRoute> all() {
			return this.routes.values().stream().flatMap((byMethod) -> byMethod.values().stream());
		}

		@Nullable HttpTree tree(String path) {
			for (HttpTree tree : this.trees) {
				if (path.startsWith(tree.prefix())) {
					return tree;
				}
			}
			return null;
		}

		KvHttpResponse nothing() {
			return this.expectsMore ? STARTING : NOT_FOUND;
		}

	}

}
