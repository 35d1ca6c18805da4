package dev.kvserver.spring.boot.server.internal.options;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

import dev.kvserver.api.internal.DefaultHost;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsSource;
import dev.kvserver.spring.boot.internal.settings.PathProperty;
import dev.kvserver.spring.boot.server.properties.PeerTlsProperties;
import dev.kvserver.spring.boot.server.properties.TlsProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MutuallyExclusiveConfigurationPropertiesException;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;

/**
 * Maps {@code kv.server.tls} or {@code kv.cluster.tls} to options. Keys and certificates
 * are loaded once, so that startup fails if they are invalid.
 */
final class TlsOptionsMapper {

	private final String prefix;

	private final TlsProperties properties;

	private final TlsOptions.Builder options;

	private TlsOptionsMapper(String prefix, TlsProperties properties, TlsSource source) {
		this.prefix = prefix;
		this.properties = properties;
		this.options = TlsOptions.builder(source);
	}

	/**
	 * Creates the options for clients.
	 * @param bundles the application's SSL bundles, if it has any
	 * @param dataDirectory the data directory, {@code null} for in-memory data
	 * @param port the addresses of the server
	 * @param advertised the advertised client URLs
	 * @return the options, or {@code null} without TLS
	 */
	static @Nullable TlsOptions ofClients(TlsProperties properties, @Nullable SslBundles bundles,
			@Nullable Path dataDirectory, PortOptions port, List<String> advertised) {
		return of("kv.server.tls.", properties, bundles,
				() -> new SelfSigned(fixtures(dataDirectory, "client"), hosts(port, advertised)));
	}

	/**
	 * Creates the options for other members.
	 * @param bundles the application's SSL bundles, if it has any
	 * @param dataDirectory the data directory, {@code null} for in-memory data
	 * @return the options, or {@code null} without TLS
	 */
	static @Nullable TlsOptions ofPeers(PeerTlsProperties properties, @Nullable SslBundles bundles,
			@Nullable Path dataDirectory) {
		// Members do not verify self-signed certificates.
		return of("kv.cluster.tls.", properties, bundles,
				() -> new SelfSigned(fixtures(dataDirectory, "peer"), Set.of("localhost")));
	}

	private static @Nullable TlsOptions of(String prefix, TlsProperties properties, @Nullable SslBundles bundles,
			Supplier<SelfSigned> selfSigned) {
		String bundle = properties.getBundle();
		if (!properties.wanted()) {
			if (properties.getEnabled() == null && properties.getClientAuth() != ClientAuthentication.NONE) {
				throw invalid(prefix + "client-auth", properties.getClientAuth(), "It requires '" + prefix + "bundle'");
			}
			return null;
		}
		if (bundle != null && properties.isAuto()) {
			List<String> names = List.of(prefix + "bundle", prefix + "auto");
			throw new MutuallyExclusiveConfigurationPropertiesException(names, names);
		}
		if (bundle != null) {
			if (bundles == null) {
				throw invalid(prefix + "bundle", bundle, "The application has no SSL bundles");
			}
			return new TlsOptionsMapper(prefix, properties, new SslBundleTlsSource(bundles, bundle)).options();
		}
		if (!properties.isAuto()) {
			throw invalid(prefix + "enabled", true, "TLS requires '" + prefix + "bundle' or '" + prefix + "auto'");
		}
		return new TlsOptionsMapper(prefix, properties, selfSigned.get()).options();
	}

	private static @Nullable Path fixtures(@Nullable Path dataDirectory, String name) {
		return (dataDirectory != null) ? dataDirectory.resolve("fixtures").resolve(name) : null;
	}

	/** Returns the host names and addresses for the self-signed certificate. */
	private static Set<String> hosts(PortOptions port, List<String> advertised) {
		Set<String> hosts = new TreeSet<>(Set.of("localhost", "127.0.0.1", "::1"));
		for (InetSocketAddress address : port.addresses()) {
			hosts.add(address.getAddress().isAnyLocalAddress() ? DefaultHost.address().getHostAddress()
					: address.getHostString());
		}
		advertised.forEach((url) -> EtcdUrl.address(url).ifPresent((address) -> hosts.add(address.getHostString())));
		return hosts;
	}

	private TlsOptions options() {
		set("bundle", this.properties.getBundle(), (name) -> {
		});
		set("provider", this.properties.getProvider(), this.options::provider);
		set("client-auth", this.properties.getClientAuth(), this.options::clientAuth);
		if (this.properties instanceof PeerTlsProperties peers) {
			verifyMembers(peers);
		}
		set("allowed-common-names", this.properties.getAllowedCommonNames(), this.options::allowedCommonNames);
		set("allowed-hostnames", this.properties.getAllowedHostnames(), this.options::allowedHostnames);
		set("crl", this.properties.getCrl(), (file) -> this.options.revocationList(PathProperty.parse(file)));
		set("plaintext-on-same-port", this.properties.isPlaintextOnSamePort(), this.options::allowPlaintext);
		set("min-version", this.properties.getMinVersion(), this.options::minVersion);
		set("max-version", this.properties.getMaxVersion(), this.options::maxVersion);
		set("ciphers", this.properties.getCiphers(), this.options::ciphers);
		return this.options.build();
	}

	/** As in etcd, a trust store makes certificates mandatory. */
	private void verifyMembers(PeerTlsProperties peers) {
		if (this.options.build().source() instanceof SslBundleTlsSource bundle && bundle.load().trust() != null) {
			this.options.clientAuth(ClientAuthentication.REQUIRE)
				.verifyClientAddress(!peers.isSkipClientSanVerification());
		}
	}

	private <T> void set(String property, @Nullable T value, Consumer<T> option) {
		if (value == null) {
			return;
		}
		try {
			option.accept(value);
			TlsOptions built = this.options.build();
			// Verifying a self-signed source would generate its certificate before all
			// properties are validated.
			if (built.source() instanceof SslBundleTlsSource) {
				ServerInternals.verifyKeys(built);
			}
		}
		catch (IllegalArgumentException | TlsException | NoSuchSslBundleException ex) {
			throw invalid(this.prefix + property, value, String.valueOf(ex.getMessage()));
		}
	}

	private static InvalidConfigurationPropertyValueException invalid(String property, Object value, String reason) {
		return new InvalidConfigurationPropertyValueException(property, value, reason + ".");
	}

}
