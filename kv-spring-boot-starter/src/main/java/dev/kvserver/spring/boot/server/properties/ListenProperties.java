package dev.kvserver.spring.boot.server.properties;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;

/**
 * Listen properties of the embedded server.
 */
public class ListenProperties {

	private static final String PREFIX = "kv.server.listen";

	/**
	 * Whether to open the port. When disabled, only the application itself can use the
	 * store.
	 */
	private boolean enabled = true;

	/**
	 * Addresses to listen on (etcd: --listen-client-urls). A TCP address has the form
	 * host:port, [IPv6]:port, or *:port for all interfaces. A unix socket address is
	 * 'unix:' or 'unixs:' followed by a path. The prefixes 'http://' and 'unix:' disable
	 * TLS for an address. With port 0, a free port is used and published as
	 * 'local.kv.server.port'.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> addresses = List.of("localhost:2379");

	/**
	 * URLs to advertise to clients (etcd: --advertise-client-urls). When not set, the
	 * URLs are derived from the listen addresses. If 'kv.cluster.service' is set, the
	 * derived URLs contain the pod's name.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> advertise = new ArrayList<>();

	/**
	 * Additional addresses that serve HTTP only (etcd: --listen-client-http-urls). When
	 * set, 'kv.server.listen.addresses' serve gRPC only.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> httpAddresses = new ArrayList<>();

	/**
	 * Additional addresses that serve metrics and health only (etcd:
	 * --listen-metrics-urls). They are also opened if 'kv.server.listen.enabled' is
	 * false.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> metricsAddresses = new ArrayList<>();

	/**
	 * Maximum number of open connections. At the limit, a new connection displaces an
	 * unauthenticated connection, or is closed if there is none. Unlimited when 0. When
	 * not set, half of the process's open file limit, but at most 16384.
	 */
	private @Nullable Integer maxConnections;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public List<String> getAddresses() {
		return this.addresses;
	}

	public void setAddresses(List<String> addresses) {
		this.addresses = addresses;
	}

	public List<String> getAdvertise() {
		return this.advertise;
	}

	public void setAdvertise(List<String> advertise) {
		this.advertise = advertise;
	}

	public List<String> getHttpAddresses() {
		return this.httpAddresses;
	}

	public void setHttpAddresses(List<String> httpAddresses) {
		this.httpAddresses = httpAddresses;
	}

	public List<String> getMetricsAddresses() {
		return this.metricsAddresses;
	}

	public void setMetricsAddresses(List<String> metricsAddresses) {
		this.metricsAddresses = metricsAddresses;
	}

	public @Nullable Integer getMaxConnections() {
		return this.maxConnections;
	}

	public void setMaxConnections(@Nullable Integer maxConnections) {
		this.maxConnections = maxConnections;
	}

	/**
	 * Sets the options. The in-process name must already be set on the server builder,
	 * since a server without that name requires an address.
	 */
	void applyTo(KvServerOptions.Builder server, PortOptions.Builder port, TlsProperties tls) {
		List<PortAddress> all = new ArrayList<>(
				ListenUrl.addresses(PREFIX + ".addresses", this.addresses, Serves.ALL, tls));
		all.addAll(ListenUrl.addresses(PREFIX + ".http-addresses", this.httpAddresses, Serves.HTTP, tls));
		List<PortAddress> metrics = ListenUrl.addresses(PREFIX + ".metrics-addresses", this.metricsAddresses,
				Serves.METRICS, tls);
		all.addAll(metrics);
		PortOptions before = port.listenAddresses(all).build();
		KvServerOptions known = OptionsMapper.of(PREFIX, server)
			.set("addresses", this.addresses, (options, any) -> options.port(before))
			.set("advertise", this.advertise, KvServerOptions.Builder::advertisedUrls)
			.get()
			.build();
		OptionsMapper.of(PREFIX, port).set("max-connections", this.maxConnections, PortOptions.Builder::maxConnections);
		if (!this.enabled && (known.inProcessName() != null || !metrics.isEmpty())) {
			port.listenAddresses(metrics);
		}
	}

}
