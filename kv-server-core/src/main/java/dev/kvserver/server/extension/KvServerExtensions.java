package dev.kvserver.server.extension;

import java.util.List;

import dev.kvserver.api.KvSpi;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Extensions of the application for the client port. Immutable.
 * <p>
 * Interceptors, the authenticator, the web UI and the HTTP APIs must be known when the
 * port is opened, since they apply from the first call on. Handlers and services can be
 * added later.
 *
 * @param httpHandlers HTTP handlers with different paths
 * @param services further gRPC services, like etcd's {@code ServiceRegister}, each with
 * the interceptors that it needs. They may block, on the threads of
 * {@link KvServerInterceptor}s. The server does not authenticate their callers. None may
 * have the name of a service of the server
 * @param interceptors interceptors for all calls of the server's own services, called in
 * this order; see {@link KvServerInterceptor} for their threads
 * @param authenticator determines the users of calls, {@code null} to use only tokens and
 * certificates as in etcd
 * @param starting whether the application is still starting and will add handlers and
 * services; until then, calls of unknown services fail with UNAVAILABLE, and unknown
 * paths get status 503
 * @param webUi web pages that call the server's own services, {@code null} for none
 * @param httpApis further HTTP protocols for the store, with different paths
 */
public record KvServerExtensions(List<KvHttpHandler> httpHandlers, List<ServerServiceDefinition> services,
		List<ServerInterceptor> interceptors, @Nullable KvAuthenticator authenticator, boolean starting,
		@KvSpi @Nullable KvWebUi webUi, @KvSpi List<KvHttpApi> httpApis) {

	/** No extensions. */
	public static final KvServerExtensions NONE = new KvServerExtensions(List.of(), List.of(), List.of());

	/**
	 * Copies the lists.
	 */
	@KvSpi
	public KvServerExtensions {
		httpHandlers = List.copyOf(httpHandlers);
		services = List.copyOf(services);
		httpApis = List.copyOf(httpApis);
		interceptors = List.copyOf(interceptors);
	}

	/**
	 * Creates extensions without a web UI and HTTP APIs.
	 * @param httpHandlers see {@link #httpHandlers()}
	 * @param services see {@link #services()}
	 * @param interceptors see {@link #interceptors()}
	 * @param authenticator see {@link #authenticator()}
	 * @param starting see {@link #starting()}
	 */
	public KvServerExtensions(List<KvHttpHandler> httpHandlers, List<ServerServiceDefinition> services,
			List<ServerInterceptor> interceptors, @Nullable KvAuthenticator authenticator, boolean starting) {
		this(httpHandlers, services, interceptors, authenticator, starting, null, List.of());
	}

	/**
	 * Creates extensions without an authenticator and a web UI.
	 * @param httpHandlers see {@link #httpHandlers()}
	 * @param services see {@link #services()}
	 * @param interceptors see {@link #interceptors()}
	 */
	public KvServerExtensions(List<KvHttpHandler> httpHandlers, List<ServerServiceDefinition> services,
			List<? extends ServerInterceptor> interceptors) {
		this(httpHandlers, services, List.copyOf(interceptors), null, false);
	}

	/**
	 * Returns these extensions with another web UI.
	 * @param other see {@link #webUi()}
	 * @return a copy
	 */
	@KvSpi
	public KvServerExtensions withWebUi(@Nullable KvWebUi other) {
		return new KvServerExtensions(this.httpHandlers, this.services, this.interceptors, this.authenticator,
				this.starting, other, this.httpApis);
	}

	/**
	 * Returns these extensions with other HTTP APIs.
	 * @param others see {@link #httpApis()}
	 * @return a copy
	 */
	@KvSpi
	public KvServerExtensions withHttpApis(List<KvHttpApi> others) {
		return new KvServerExtensions(this.httpHandlers, this.services, this.interceptors, this.authenticator,
				this.starting, this.webUi, others);
	}

}
