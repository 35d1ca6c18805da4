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
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;

/**
 * The routes of the gateway, which are defined by the {@code google.api.http} options of
 * the methods. They are built lazily on the first request, since they need the
 * descriptors.
 */
public final class GatewayRoutes implements HttpTree {

	private static final String PREFIX = "/v3/";

	/** The response of Go's gateway, which does not name the method. */
	static final Status NO_METHOD = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");

	private static final Status NO_PATH = Status.NOT_FOUND.withDescription("Not Found");

	private final Supplier<Map<String, HttpRoute>> routes;

	/**
	 * Creates the routes.
	 * @param services the services; methods without the option have no route
	 * @param interceptors called in this order for every call
	 * @param maxBodyBytes the maximum size of a body; a larger one is rejected with
	 * status 413
	 * @param jobs runs long tasks
	 */
	public GatewayRoutes(List<ServerServiceDefinition> services, List<ServerInterceptor> interceptors, int maxBodyBytes,
			GatewayJobs jobs) {
		this.routes = Suppliers.memoize(() -> routes(services, interceptors, maxBodyBytes, jobs))::get;
	}

	private static Map<String, HttpRoute> routes(List<ServerServiceDefinition> services,
			List<ServerInterceptor> interceptors, int maxBodyBytes, GatewayJobs jobs) {
		Map<String, HttpRoute> routes = new HashMap<>();
		List<ServerServiceDefinition> intercepted = services.stream()
			.map((service) -> ServerInterceptors.interceptForward(service, interceptors))
			.toList();
		for (GatewayMethod<?, ?> method : GatewayMethod.of(intercepted, maxBodyBytes, jobs)) {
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
		return PREFIX;
	}

	@Override
	public boolean supportsWebSocket() {
		return true;
	}

	@Override
	public HttpRoute find(String method, String path) {
		HttpRoute route = this.routes.get().get(path);
		if (route == null) {
			return HttpRoute.always(GatewayReplies.error(NO_PATH));
		}
		return method.equals("POST") ? route : HttpRoute.always(GatewayReplies.error(NO_METHOD));
	}

}
