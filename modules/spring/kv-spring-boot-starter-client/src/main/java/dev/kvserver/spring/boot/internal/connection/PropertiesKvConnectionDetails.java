package dev.kvserver.spring.boot.internal.connection;

import java.util.List;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.properties.KvClientProperties;

/**
 * Connection details from the properties. The values are copied, since a refresh of the
 * application can temporarily reset the properties.
 */
public final class PropertiesKvConnectionDetails implements KvConnectionDetails {

	private final List<String> endpoints;

	private final @Nullable String username;

	private final @Nullable String password;

	private final @Nullable String bundle;

	private final @Nullable SslBundles bundles;

	public PropertiesKvConnectionDetails(KvClientProperties properties, @Nullable SslBundles bundles) {
		this.endpoints = List.copyOf(properties.getEndpoints());
		this.username = properties.getUsername();
		this.password = properties.getPassword();
		this.bundle = properties.getTls().getBundle();
		this.bundles = bundles;
	}

	@Override
	public List<String> getEndpoints() {
		return this.endpoints;
	}

	@Override
	public @Nullable String getUsername() {
		return this.username;
	}

	@Override
	public @Nullable String getPassword() {
		return this.password;
	}

	/** Returns the current bundle, which may have changed since startup. */
	@Override
	public @Nullable SslBundle getSslBundle() {
		return ClientTls.bundle(this.bundle, this.bundles);
	}

}
