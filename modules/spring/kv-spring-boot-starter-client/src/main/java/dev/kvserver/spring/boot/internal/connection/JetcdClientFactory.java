package dev.kvserver.spring.boot.internal.connection;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.ClientInterceptor;
import io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.properties.KvClientProperties;

/** Creates jetcd's client from the properties of the {@code KvClient} bean. */
public final class JetcdClientFactory {

	private final KvClientProperties properties;

	private final KvConnectionDetails details;

	private final ClientFactory source;

	public JetcdClientFactory(KvClientProperties properties, KvConnectionDetails details,
			@Nullable SslBundles bundles) {
		this.properties = properties;
		this.details = details;
		this.source = new ClientFactory(properties, details, bundles);
	}

	/** Creates a client of the external servers. */
	public Client remote() {
		SslContext tls = this.source.tls();
		String scheme = (tls != null) ? "https://" : "http://";
		List<URI> endpoints = this.source.endpoints().stream().map((endpoint) -> uri(scheme, endpoint)).toList();
		ClientBuilder builder = builder(endpoints);
		if (tls != null) {
			builder.sslContext(tls);
		}
		else if (endpoints.stream().anyMatch((endpoint) -> "https".equalsIgnoreCase(endpoint.getScheme()))) {
			// The scheme alone does not enable TLS in jetcd.
			builder.sslContext(ClientTls.ofJava());
		}
		return builder.build();
	}

	/**
	 * Creates a client of the embedded server, which does not connect to its endpoint.
	 */
	public Client embedded(ClientInterceptor redirect) {
		return builder(List.of(URI.create("http://localhost"))).interceptor(redirect).build();
	}

	private ClientBuilder builder(List<URI> endpoints) {
		ClientBuilder builder = Client.builder()
			.endpoints(endpoints)
			.connectTimeout(this.properties.getConnectTimeout())
			.keepaliveTime(this.properties.getKeepalive().getTime())
			.keepaliveTimeout(this.properties.getKeepalive().getTimeout())
			.keepaliveWithoutCalls(this.properties.getKeepalive().isWithoutCalls())
			.loadBalancerPolicy(this.properties.getLoadBalancing().policy())
			.namespace(bytes(Objects.requireNonNullElse(this.properties.getNamespace(), "")));
		String username = this.details.getUsername();
		if (username != null) {
			builder.user(bytes(username)).password(bytes(Objects.requireNonNullElse(this.details.getPassword(), "")));
		}
		return builder;
	}

	/** jetcd requires a scheme and a port. */
	private static URI uri(String scheme, String endpoint) {
		try {
			URI uri = URI.create(endpoint.contains("://") ? endpoint : scheme + endpoint);
			return (uri.getPort() < 0) ? URI.create(uri + ":2379") : uri;
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidConfigurationPropertyValueException("kv.client.endpoints", endpoint,
					ex.getMessage() + ".");
		}
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, StandardCharsets.UTF_8);
	}

}
