package dev.kvserver.server.options;

import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Which paths are served over HTTP; others get status 404.
 *
 * @param gateway the JSON gateway below {@code /v3/}
 * @param version {@code /version}
 * @param health {@code /health}, {@code /livez} and {@code /readyz}
 * @param metrics {@code /metrics}
 * @param metricsLevel which metrics are available
 * @param openMetrics whether clients can request the format OpenMetrics, which etcd does
 * not support
 * @param debugVars {@code /debug/vars}
 * @param pprof the paths below {@code /debug/pprof/}
 * @param logLevels sets the level of the root logger ({@code TRACE} to {@code ERROR}), on
 * any thread and without blocking, for {@code /config/local/log}; {@code null} to disable
 * this path
 */
public record HttpEndpoints(boolean gateway, boolean version, boolean health, boolean metrics,
		MetricsLevel metricsLevel, boolean openMetrics, boolean debugVars, boolean pprof,
		@Nullable Consumer<String> logLevels) {

	/** The defaults of etcd. */
	public static final HttpEndpoints DEFAULTS = builder().build();

	/**
	 * Creates a builder with the defaults of etcd.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/** Collects options. Not thread-safe. */
	public static final class Builder {

		private boolean gateway = true;

		private boolean version = true;

		private boolean health = true;

		private boolean metrics = true;

		private MetricsLevel metricsLevel = MetricsLevel.BASIC;

		private boolean openMetrics;

		private boolean debugVars = true;

		private boolean pprof;

		private @Nullable Consumer<String> logLevels;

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

		/** Sets {@link HttpEndpoints#openMetrics()}. */
		public Builder openMetrics(boolean value) {
			this.openMetrics = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#debugVars()}. */
		public Builder debugVars(boolean value) {
			this.debugVars = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#pprof()}. */
		public Builder pprof(boolean value) {
			this.pprof = value;
			return this;
		}

		/** Sets {@link HttpEndpoints#logLevels()}. */
		public Builder logLevels(@Nullable Consumer<String> value) {
			this.logLevels = value;
			return this;
		}

		/**
		 * Creates the options.
		 * @return the options
		 */
		public HttpEndpoints build() {
			return new HttpEndpoints(this.gateway, this.version, this.health, this.metrics, this.metricsLevel,
					this.openMetrics, this.debugVars, this.pprof, this.logLevels);
		}

	}

}
