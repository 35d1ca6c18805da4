package dev.kvserver.server.options;

import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;

/**
 * Which paths are served over HTTP; others get status 404.
 */
public final class HttpEndpoints extends KvOptions<HttpEndpoints.Builder> {

	/** etcd's defaults. */
	public static final HttpEndpoints DEFAULTS = builder().build();

	private HttpEndpoints(Builder builder) {
		super(builder);
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/** The JSON gateway below {@code /v3/}. */
	public boolean gateway() {
		return this.values.gateway;
	}

	/** {@code /version}. */
	public boolean version() {
		return this.values.version;
	}

	/** {@code /health}, {@code /livez} and {@code /readyz}. */
	public boolean health() {
		return this.values.health;
	}

	/** {@code /metrics}. */
	public boolean metrics() {
		return this.values.metrics;
	}

	/** Which metrics are available. */
	public MetricsLevel metricsLevel() {
		return this.values.metricsLevel;
	}

	/** {@code /debug/vars}. */
	public boolean debugVars() {
		return this.values.debugVars;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("gateway", gateway(), "version", version(), "health", health(), "metrics", metrics(),
				"metricsLevel", metricsLevel(), "debugVars", debugVars());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private boolean gateway = true;

		private boolean version = true;

		private boolean health = true;

		private boolean metrics = true;

		private MetricsLevel metricsLevel = MetricsLevel.BASIC;

		private boolean debugVars = true;

		private Builder() {
		}

		/** Sets {@link HttpEndpoints#gateway()}. */
		public Builder gateway(boolean value) {
			this.gateway = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#version()}. */
		public Builder version(boolean value) {
			this.version = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#health()}. */
		public Builder health(boolean value) {
			this.health = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#metrics()}. */
		public Builder metrics(boolean value) {
			this.metrics = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#metricsLevel()}. */
		public Builder metricsLevel(MetricsLevel value) {
			this.metricsLevel = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#debugVars()}. */
		public Builder debugVars(boolean value) {
			this.debugVars = value;
			return this;
		}

		@Override
		public HttpEndpoints build() {
			return new HttpEndpoints(this);
		}

	}

}
