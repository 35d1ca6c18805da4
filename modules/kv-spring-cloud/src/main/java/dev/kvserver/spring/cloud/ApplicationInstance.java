package dev.kvserver.spring.cloud;

import java.net.URI;
import java.util.Map;

import dev.kvserver.client.naming.KvServiceInstance;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * The registration of this application's web server. The host and port are unknown until
 * the application is ready, since the port can be chosen at the start.
 */
final class ApplicationInstance implements Registration {

	private final String service;

	private volatile @Nullable KvServiceInstance instance;

	ApplicationInstance(String service) {
		this.service = service;
	}

	/** Called when the server has started. */
	void setInstance(KvServiceInstance started) {
		this.instance = started;
	}

	/** Returns the instance, or {@code null} before the server has started. */
	@Nullable KvServiceInstance instance() {
		return this.instance;
	}

	private DefaultServiceInstance current() {
		KvServiceInstance found = this.instance;
		return (found != null) ? HttpServices.of(this.service, found)
				: new DefaultServiceInstance(this.service, this.service, "", 0, false);
	}

	@Override
	public @Nullable String getInstanceId() {
		return current().getInstanceId();
	}

	@Override
	public String getServiceId() {
		return this.service;
	}

	@Override
	public String getHost() {
		return current().getHost();
	}

	@Override
	public int getPort() {
		return current().getPort();
	}

	@Override
	public boolean isSecure() {
		return current().isSecure();
	}

	@Override
	public URI getUri() {
		return current().getUri();
	}

	@Override
	public @Nullable Map<String, String> getMetadata() {
		return current().getMetadata();
	}

}
