package dev.kvserver.server.extension;

import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * The application's extensions to the client port. Immutable.
 * <p>
 * Interceptors and the authenticator must be known when the port is opened, since they
 * apply to every call, including the first. Handlers and services can be added later.
 */
public final class KvServerExtensions extends KvOptions<KvServerExtensions.Builder> {

	/** No extensions. */
	public static final KvServerExtensions NONE = builder().build();

	private KvServerExtensions(Builder builder) {
		super(builder);
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/** The HTTP handlers. No two of them may have the same path. */
	public List<KvHttpHandler> httpHandlers() {
		return this.values.httpHandlers;
	}

	/**
	 * Additional gRPC services, like etcd's {@code ServiceRegister}, each with the
	 * interceptors that it needs. The services run on the thread pool for
	 * {@link KvServerInterceptor}s and may block. The server does not authenticate their
	 * callers. Their names must differ from the names of the server's own services.
	 */
	public List<ServerServiceDefinition> services() {
		return this.values.services;
	}

	/**
	 * The interceptors for all calls to the server's own services, in the order in which
	 * they run. See {@link KvServerInterceptor} for the threads that they run on.
	 */
	public List<ServerInterceptor> interceptors() {
		return this.values.interceptors;
	}

	/**
	 * The authenticator that determines which user is making a call. If it is
	 * {@code null}, only tokens and certificates are used, as in etcd.
	 */
	public @Nullable KvAuthenticator authenticator() {
		return this.values.authenticator;
	}

	/**
	 * Whether the application is still starting and will add handlers and services later.
	 * While it is starting, calls to unknown services fail with UNAVAILABLE, and unknown
	 * paths get status 503.
	 */
	public boolean starting() {
		return this.values.starting;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("httpHandlers", httpHandlers(), "services", services(), "interceptors", interceptors(),
				"authenticator", authenticator(), "starting", starting());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private List<KvHttpHandler> httpHandlers = List.of();

		private List<ServerServiceDefinition> services = List.of();

		private List<ServerInterceptor> interceptors = List.of();

		private @Nullable KvAuthenticator authenticator;

		private boolean starting;

		private Builder() {
		}

		/** Sets {@link KvServerExtensions#httpHandlers()}. */
		public Builder httpHandlers(List<KvHttpHandler> value) {
			this.httpHandlers = List.copyOf(value);
			return this;
		}

		/** Sets {@link KvServerExtensions#services()}. */
		public Builder services(List<ServerServiceDefinition> value) {
			this.services = List.copyOf(value);
			return this;
		}

		/** Sets {@link KvServerExtensions#interceptors()}. */
		public Builder interceptors(List<? extends ServerInterceptor> value) {
			this.interceptors = List.copyOf(value);
			return this;
		}

		/** Sets {@link KvServerExtensions#authenticator()}. */
		public Builder authenticator(@Nullable KvAuthenticator value) {
			this.authenticator = value;
			return this;
		}

		/** Sets {@link KvServerExtensions#starting()}. */
		public Builder starting(boolean value) {
			this.starting = value;
			return this;
		}

		@Override
		public KvServerExtensions build() {
			return new KvServerExtensions(this);
		}

	}

}
