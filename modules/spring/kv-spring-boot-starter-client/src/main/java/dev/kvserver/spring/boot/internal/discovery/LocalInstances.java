package dev.kvserver.spring.boot.internal.discovery;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

import dev.kvserver.api.internal.DefaultHost;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

/**
 * Determines the services of the application, and their addresses.
 */
public final class LocalInstances {

	private final Environment environment;

	private final KvRegistrationProperties properties;

	private final String service;

	private final Supplier<@Nullable InetSocketAddress> grpc;

	/**
	 * Creates the instance, and validates the name.
	 * @param environment contains the address and port of the web server
	 * @param properties the registration properties
	 * @param grpc the address of the gRPC services after startup, {@code null} for none
	 */
	public LocalInstances(Environment environment, KvRegistrationProperties properties,
			Supplier<@Nullable InetSocketAddress> grpc) {
		this.environment = environment;
		this.properties = properties;
		this.grpc = grpc;
		String name = (properties.getService() != null) ? properties.getService()
				: environment.getProperty("spring.application.name", "");
		if (name.isEmpty()) {
			throw new InvalidConfigurationPropertyValueException("kv.registration.service", null,
					"It is required to register the application, unless 'spring.application.name' is set.");
		}
		this.service = name;
	}

	/** Returns the instances by service name. Called after all servers have started. */
	Map<String, KvServiceInstance> find() {
		Map<String, KvServiceInstance> found = new LinkedHashMap<>();
		KvServiceInstance web = web();
		if (web != null) {
			found.put(webService(), web);
		}
		InetSocketAddress address = this.grpc.get();
		if (address != null) {
			found.put(this.service, instance(host(address.getHostString()), address.getPort(), Map.of()));
		}
		return found;
	}

	String webService() {
		return this.properties.getHttpPrefix() + this.service;
	}

	/** Returns the web server, or {@code null} while its port is unknown. */
	public @Nullable KvServiceInstance web() {
		String address = this.properties.getAddress();
		int port = (address != null) ? KvServiceInstance.of(address).port() : 0;
		if (port == 0) {
			port = this.environment.getProperty("local.server.port", Integer.class, 0);
		}
		Map<String, String> more = isEncrypted() ? Map.of("secure", "true") : Map.of();
		return (port > 0) ? instance(host(this.environment.getProperty("server.address", "")), port, more) : null;
	}

	private boolean isEncrypted() {
		return this.environment.getProperty("server.ssl.enabled", Boolean.class, true)
				&& (this.environment.containsProperty("server.ssl.bundle")
						|| this.environment.containsProperty("server.ssl.key-store")
						|| this.environment.containsProperty("server.ssl.certificate"));
	}

	private KvServiceInstance instance(String host, int port, Map<String, String> more) {
		Map<String, String> metadata = new TreeMap<>(more);
		metadata.putAll(this.properties.getMetadata());
		return KvServiceInstance.of((host.contains(":") ? "[" + host + "]" : host) + ":" + port).withMetadata(metadata);
	}

	/** Uses the bound address, unless it is a wildcard. */
	private String host(String bound) {
		String address = this.properties.getAddress();
		if (address != null) {
			return KvServiceInstance.of(address).host();
		}
		boolean any = bound.isEmpty() || bound.equals("*") || bound.equals("0.0.0.0") || bound.matches("::|0(:0){7}");
		return any ? DefaultHost.address().getHostAddress() : bound;
	}

}
