package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MetricsLevel;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.support.OptionsMapper;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

/**
 * HTTP/1 properties of the embedded server.
 */
public class HttpProperties {

	/**
	 * Whether to serve HTTP/1.1 on 'kv.server.listen.addresses'. When disabled, they
	 * serve gRPC only. Does not affect 'kv.server.listen.metrics-addresses'.
	 */
	private boolean enabled = true;

	/**
	 * Whether to serve the JSON gateway below '/v3/' (etcd: --enable-grpc-gateway).
	 */
	private boolean gateway = true;

	/**
	 * Whether to serve '/version'.
	 */
	private boolean versionEndpoint = true;

	/**
	 * Whether to serve '/health', '/livez' and '/readyz'.
	 */
	private boolean healthEndpoint = true;

	/**
	 * Whether to serve '/metrics'.
	 */
	private boolean metricsEndpoint = true;

	/**
	 * Level of detail of the metrics (etcd: --metrics). The level 'extensive' adds
	 * histograms of the duration of calls.
	 */
	private MetricsLevel metrics = MetricsLevel.BASIC;

	/**
	 * Whether '/metrics' supports the OpenMetrics format, for clients that request it.
	 */
	private boolean openMetrics;

	/**
	 * Whether to serve '/debug/vars'.
	 */
	private boolean debugVars = true;

	/**
	 * Whether to serve '/debug/pprof/' (etcd: --enable-pprof), with thread dumps, heap
	 * histograms and Java Flight Recorder recordings. They expose internals of the
	 * application, so restrict access to them.
	 */
	private boolean pprof;

	/**
	 * Whether a PUT request to '/config/local/log' changes the log level, as in etcd 3.4
	 * and earlier.
	 */
	private boolean logEndpoint;

	/**
	 * Allowed origins of cross-origin requests from browsers; '*' allows all (etcd:
	 * --cors, with a default of '*'). Requests from other origins are rejected, except
	 * those from pages that the server itself served.
	 */
	private List<String> cors = new ArrayList<>();

	/**
	 * Allowed host names, without port, in the 'Host' header of HTTP requests without
	 * TLS; '*' allows all (etcd: --host-whitelist).
	 */
	private List<String> hostWhitelist = List.of("*");

	/**
	 * Time after which an idle HTTP/1.1 connection is closed.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration idleTimeout = Duration.ofMinutes(5);

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public boolean isGateway() {
		return this.gateway;
	}

	public void setGateway(boolean gateway) {
		this.gateway = gateway;
	}

	public boolean isVersionEndpoint() {
		return this.versionEndpoint;
	}

	public void setVersionEndpoint(boolean versionEndpoint) {
		this.versionEndpoint = versionEndpoint;
	}

	public boolean isHealthEndpoint() {
		return this.healthEndpoint;
	}

	public void setHealthEndpoint(boolean healthEndpoint) {
		this.healthEndpoint = healthEndpoint;
	}

	public boolean isMetricsEndpoint() {
		return this.metricsEndpoint;
	}

	public void setMetricsEndpoint(boolean metricsEndpoint) {
		this.metricsEndpoint = metricsEndpoint;
	}

	public MetricsLevel getMetrics() {
		return this.metrics;
	}

	public void setMetrics(MetricsLevel metrics) {
		this.metrics = metrics;
	}

	public boolean isOpenMetrics() {
		return this.openMetrics;
	}

	public void setOpenMetrics(boolean openMetrics) {
		this.openMetrics = openMetrics;
	}

	public boolean isDebugVars() {
		return this.debugVars;
	}

	public void setDebugVars(boolean debugVars) {
		this.debugVars = debugVars;
	}

	public boolean isPprof() {
		return this.pprof;
	}

	public void setPprof(boolean pprof) {
		this.pprof = pprof;
	}

	public boolean isLogEndpoint() {
		return this.logEndpoint;
	}

	public void setLogEndpoint(boolean logEndpoint) {
		this.logEndpoint = logEndpoint;
	}

	public List<String> getCors() {
		return this.cors;
	}

	public void setCors(List<String> cors) {
		this.cors = cors;
	}

	public List<String> getHostWhitelist() {
		return this.hostWhitelist;
	}

	public void setHostWhitelist(List<String> hostWhitelist) {
		this.hostWhitelist = hostWhitelist;
	}

	public Duration getIdleTimeout() {
		return this.idleTimeout;
	}

	public void setIdleTimeout(Duration idleTimeout) {
		this.idleTimeout = idleTimeout;
	}

	void applyTo(KvServerOptions.Builder server, PortOptions.Builder port) {
		OptionsMapper.of("kv.server.http", port)
			.set("enabled", this.enabled, PortOptions.Builder::http)
			.set("cors", this.cors,
					(options, origins) -> options.httpAccess(HttpAccess.of(origins, this.hostWhitelist)))
			.set("idle-timeout", this.idleTimeout, PortOptions.Builder::httpIdleTimeout);
		server.endpoints(HttpEndpoints.builder()
			.gateway(this.gateway)
			.version(this.versionEndpoint)
			.health(this.healthEndpoint)
			.metrics(this.metricsEndpoint)
			.metricsLevel(this.metrics)
			.openMetrics(this.openMetrics)
			.debugVars(this.debugVars)
			.pprof(this.pprof)
			.logLevels(this.logEndpoint ? HttpProperties::setRootLevel : null)
			.build());
	}

	/** Sets the level of the root logger. Loggers with a level of their own keep it. */
	private static void setRootLevel(String level) {
		LoggingSystem.get(HttpProperties.class.getClassLoader()).setLogLevel(null, LogLevel.valueOf(level));
	}

}
