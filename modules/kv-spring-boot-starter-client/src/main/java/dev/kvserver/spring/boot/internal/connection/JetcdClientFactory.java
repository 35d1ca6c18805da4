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
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

import dev.kvserver.spring.boot.properties.KvClientProperties;

/**
 * Creates jetcd's client from the properties of the {@code KvClient} bean.
 *
 * @param source has those properties
 */
public record JetcdClientFactory(ClientFactory source) {

	/** Creates a client of the external servers. */
	public Client remote() {
		SslContext tls = this.source.tls();
		String scheme = (tls != null) ? "https://" : "http://";
		List<URI> endpoints = this.source.endpoints().stream().map((endpoint) -> uri(scheme, endpoint)).toList();
		ClientBuilder builder = builder(endpoints);
		if (tls != null) {
			builder.sslContext(tls);
		}
		else if (endpoints.stream().anyMatch((endpoint) -> "https".equals(endpoint.getScheme()))) {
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
		KvClientProperties properties = this.source.properties();
		ClientBuilder builder = Client.builder()
			.endpoints(endpoints)
			.connectTimeout(properties.getConnectTimeout())
			.keepaliveTime(properties.getKeepalive().getTime())
			.keepaliveTimeout(properties.getKeepalive().getTimeout())
			.keepaliveWithoutCalls(properties.getKeepalive().isWithoutCalls())
			.loadBalancerPolicy(properties.getLoadBalancing().policy())
			.namespace(bytes(Objects.requireNonNullElse(properties.getNamespace(), "")));
		String username = this.source.details().getUsername();
		if (username != null) {
			builder.user(bytes(username))
				.password(bytes(Objects.requireNonNullElse(this.source.details().getPassword(), "")));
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
