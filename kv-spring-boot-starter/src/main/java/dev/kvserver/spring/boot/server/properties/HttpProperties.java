package dev.kvserver.spring.boot.server.properties;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MetricsLevel;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;

/**
 * HTTP/1 properties of the embedded server.
 */
public class HttpProperties {

	/**
	 * Whether to serve HTTP/1.1 on 'kv.server.listen.addresses'. When disabled, these
	 * addresses serve gRPC only. Does not affect 'kv.server.listen.metrics-addresses'.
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
	 * histograms of call durations.
	 */
	private MetricsLevel metricsLevel = MetricsLevel.BASIC;

	/**
	 * Whether to serve '/debug/vars'.
	 */
	private boolean debugVars = true;

	/**
	 * Origins from which browsers may send cross-origin requests (etcd: --cors, with a
	 * default of '*'). Use '*' to allow all origins. Requests from other origins are
	 * rejected, unless they come from pages that the server itself served.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> allowedOrigins = new ArrayList<>();

	/**
	 * Host names that are allowed in the 'Host' header of plaintext HTTP requests (etcd:
	 * --host-whitelist). Omit the port. Use '*' to allow all hosts.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> allowedHosts = List.of("*");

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

	public MetricsLevel getMetricsLevel() {
		return this.metricsLevel;
	}

	public void setMetricsLevel(MetricsLevel metricsLevel) {
		this.metricsLevel = metricsLevel;
	}

	public boolean isDebugVars() {
		return this.debugVars;
	}

	public void setDebugVars(boolean debugVars) {
		this.debugVars = debugVars;
	}

	public List<String> getAllowedOrigins() {
		return this.allowedOrigins;
	}

	public void setAllowedOrigins(List<String> allowedOrigins) {
		this.allowedOrigins = allowedOrigins;
	}

	public List<String> getAllowedHosts() {
		return this.allowedHosts;
	}

	public void setAllowedHosts(List<String> allowedHosts) {
		this.allowedHosts = allowedHosts;
	}

	void applyTo(KvServerOptions.Builder server, PortOptions.Builder port) {
		OptionsMapper.of("kv.server.http", port)
			.set("enabled", this.enabled, PortOptions.Builder::http)
			.set("allowed-origins", this.allowedOrigins,
					(options, origins) -> options.httpAccess(HttpAccess.of(origins, this.allowedHosts)));
		server.endpoints(HttpEndpoints.builder()
			.gateway(this.gateway)
			.version(this.versionEndpoint)
			.health(this.healthEndpoint)
			.metrics(this.metricsEndpoint)
			.metricsLevel(this.metricsLevel)
			.debugVars(this.debugVars)
			.build());
	}

}
