package dev.kvserver.server.internal.transport.gateway;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.common.base.Suppliers;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;

/**
 * The routes of the gateway, which are defined by the {@code google.api.http} options of
 * the methods. They are built lazily on the first request, since they need the
 * descriptors.
 */
public final class GatewayRoutes implements HttpTree {

	/** The prefix of etcd's gateway, and of the paths in the options. */
	public static final String PREFIX = "/v3/";

	/** The response of Go's gateway, which does not name the method. */
	static final Status NO_METHOD = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");

	private static final Status NO_PATH = Status.NOT_FOUND.withDescription("Not Found");

	private final String prefix;

	private final Supplier<Map<String, HttpRoute>> routes;

	/**
	 * Creates the routes.
	 * @param prefix {@link #PREFIX}, or what replaces it in a gateway for web pages,
	 * which has no WebSocket
	 * @param services supplies the services with their interceptors for the first
	 * request; methods without the option have no route
	 * @param maxBodyBytes the maximum size of a body; a larger one is rejected with
	 * status 413
	 * @param jobs runs long tasks
	 */
	public GatewayRoutes(String prefix, Supplier<List<ServerServiceDefinition>> services, int maxBodyBytes,
			GatewayJobs jobs) {
		this.prefix = prefix;
		this.routes = Suppliers.memoize(() -> routes(services.get(), maxBodyBytes, jobs))::get;
	}

	private static Map<String, HttpRoute> routes(List<ServerServiceDefinition> services, int maxBodyBytes,
			GatewayJobs jobs) {
		Map<String, HttpRoute> routes = new HashMap<>();
		for (GatewayMethod<?, ?> method : GatewayMethod.of(services, maxBodyBytes, jobs)) {
			if (method.descriptor().getOptions().hasExtension(AnnotationsProto.http)) {
				HttpRule rule = method.descriptor().getOptions().getExtension(AnnotationsProto.http);
				add(routes, rule.getPost(), method);
				rule.getAdditionalBindingsList().forEach((other) -> add(routes, other.getPost(), method));
			}
		}
		return routes;
	}

	private static void add(Map<String, HttpRoute> routes, String path, GatewayMethod<?, ?> target) {
		if (routes.put(path, target.route(path)) != null) {
			throw new IllegalArgumentException("Two methods for " + path);
		}
	}

	@Override
	public String prefix() {
		return this.prefix;
	}

	@Override
	public boolean supportsWebSocket() {
		return this.prefix.equals(PREFIX);
	}

	@Override
	public HttpRoute find(String method, String path) {
		HttpRoute route = this.routes.get().get(PREFIX + path.substring(this.prefix.length()));
		if (route == null) {
			return HttpRoute.always(GatewayReplies.error(NO_PATH));
		}
		return method.equals("POST") ? route : HttpRoute.always(GatewayReplies.error(NO_METHOD));
	}

}
