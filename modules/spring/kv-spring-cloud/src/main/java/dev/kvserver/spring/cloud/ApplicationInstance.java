package dev.kvserver.spring.cloud;

import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

import dev.kvserver.client.naming.KvServiceInstance;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * The registration of this application's web server. The host and port are unknown until
 * the web server has started, since the port may be chosen at startup. The application
 * can change the metadata at any time.
 */
class ApplicationInstance implements Registration {

	private final String service;

	private final Supplier<@Nullable KvServiceInstance> webServer;

	private final Map<String, String> metadata = Collections.synchronizedMap(new LinkedHashMap<>());

	/** The metadata that was last taken from the configuration. Guarded by this. */
	private Map<String, String> configured;

	/** Guarded by this. */
	private @Nullable KvServiceInstance instance;

	private volatile boolean withheld;

	/**
	 * Creates the registration.
	 * @param service the name of the service
	 * @param configured the initial metadata
	 * @param webServer returns {@code null} before the server has started
	 * @param automatic whether it is registered as soon as traffic is accepted
	 */
	ApplicationInstance(String service, Map<String, String> configured, Supplier<@Nullable KvServiceInstance> webServer,
			boolean automatic) {
		this.service = service;
		this.webServer = webServer;
		this.configured = Map.copyOf(configured);
		this.metadata.putAll(configured);
		this.withheld = automatic;
	}

	/**
	 * Sets the instance. Metadata that the application has changed is kept, unless the
	 * configured value of the same entry has changed too.
	 */
	synchronized void setInstance(KvServiceInstance started) {
		this.configured.keySet()
			.stream()
			.filter((name) -> !started.metadata().containsKey(name))
			.forEach(this.metadata::remove);
		started.metadata().forEach((name, value) -> {
			if (!value.equals(this.configured.get(name))) {
				this.metadata.put(name, value);
			}
		});
		this.configured = started.metadata();
		this.instance = started;
	}

	/** Whether registration is postponed until the application accepts traffic. */
	boolean isWithheld() {
		return this.withheld;
	}

	void setWithheld(boolean withheld) {
		this.withheld = withheld;
	}

	private synchronized DefaultServiceInstance current() {
		KvServiceInstance found = (this.instance != null) ? this.instance : this.webServer.get();
		if (found == null) {
			return new DefaultServiceInstance(this.service, this.service, "", 0, false);
		}
		setInstance(found);
		return HttpServices.of(this.service, found);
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
	public Map<String, String> getMetadata() {
		return this.metadata;
	}

}
