package dev.kvserver.server.extension;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Extensions of the application for the client port. Immutable.
 * <p>
 * Interceptors and the authenticator must be known when the port is opened, since they
 * apply to all calls. Handlers and services can be added later.
 *
 * @param httpHandlers HTTP handlers with different paths
 * @param services gRPC services
 * @param interceptors interceptors for all calls, called in this order
 * @param authenticator determines the users of calls, {@code null} to use only tokens and
 * certificates as in etcd
 * @param starting whether the application is still starting and will add handlers and
 * services; until then, calls of unknown services fail with UNAVAILABLE, and unknown
 * paths get status 503
 */
public record KvServerExtensions(List<KvHttpHandler> httpHandlers, List<KvGrpcService> services,
		List<KvServerInterceptor> interceptors, @Nullable KvAuthenticator authenticator, boolean starting) {

	/** No extensions. */
	public static final KvServerExtensions NONE = new KvServerExtensions(List.of(), List.of(), List.of());

	/**
	 * Copies the lists.
	 */
	public KvServerExtensions {
		httpHandlers = List.copyOf(httpHandlers);
		services = List.copyOf(services);
		interceptors = List.copyOf(interceptors);
	}

	/**
	 * Creates extensions without an authenticator.
	 * @param httpHandlers see {@link #httpHandlers()}
	 * @param services see {@link #services()}
	 * @param interceptors see {@link #interceptors()}
	 */
	public KvServerExtensions(List<KvHttpHandler> httpHandlers, List<KvGrpcService> services,
			List<KvServerInterceptor> interceptors) {
		this(httpHandlers, services, interceptors, null, false);
	}

}
