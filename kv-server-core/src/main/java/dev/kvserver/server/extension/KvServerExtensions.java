package dev.kvserver.server.extension;

import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Extensions of the application for the client port. Immutable.
 * <p>
 * Interceptors and the authenticator must be known when the port is opened, since they
 * apply from the first call on. Handlers and services can be added later.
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

	/** HTTP handlers with different paths. */
	public List<KvHttpHandler> httpHandlers() {
		return this.values.httpHandlers;
	}

	/**
	 * Further gRPC services, like etcd's {@code ServiceRegister}, each with the
	 * interceptors that it needs. They may block, on the threads of
	 * {@link KvServerInterceptor}s. The server does not authenticate their callers. None
	 * may have the name of a service of the server.
	 */
	public List<ServerServiceDefinition> services() {
		return this.values.services;
	}

	/**
	 * Interceptors for all calls of the server's own services, called in this order; see
	 * {@link KvServerInterceptor} for their threads.
	 */
	public List<ServerInterceptor> interceptors() {
		return this.values.interceptors;
	}

	/**
	 * Determines the users of calls, {@code null} to use only tokens and certificates as
	 * in etcd.
	 */
	public @Nullable KvAuthenticator authenticator() {
		return this.values.authenticator;
	}

	/**
	 * Whether the application is still starting and will add handlers and services; until
	 * then, calls of unknown services fail with UNAVAILABLE, and unknown paths get status
	 * 503.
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
