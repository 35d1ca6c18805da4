package dev.kvserver.spring.boot.properties;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.StringUtils;

/**
 * Configuration properties of the registration of this application as a service.
 */
@ConfigurationProperties("kv.registration")
@Setting(Treatment.DEPLOYMENT_ONLY)
public class KvRegistrationProperties implements KvPropertyGroup {

	/**
	 * Name of the service. Defaults to 'spring.application.name'.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String service;

	/**
	 * Host name or address to register. Defaults to the address that the servers are
	 * bound to, or to this machine's address. If the value includes a port, that port is
	 * registered instead of the web server's port, for example behind a proxy or in a
	 * servlet container.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String address;

	/**
	 * Prefix of the service name under which the web server is registered. The gRPC
	 * server is registered without a prefix, and so is the web server if this value is
	 * empty.
	 */
	@Setting({ Treatment.KEY_PREFIX, Treatment.KEEPS_EMPTY })
	private String httpPrefix = "http/";

	/**
	 * Time after which a failed instance is removed.
	 */
	private Duration timeToLive = Duration.ofSeconds(10);

	/**
	 * Time to continue serving at shutdown after the registration was removed, so that
	 * clients can notice the removal.
	 */
	private Duration drainDelay = Duration.ofSeconds(1);

	/**
	 * Metadata of the instance, such as a zone or a version.
	 */
	@Setting({ Treatment.FREE_TEXT, Treatment.ACCEPTS_NUMBERS, Treatment.KEEPS_EMPTY })
	private Map<String, String> metadata = new LinkedHashMap<>();

	public @Nullable String getService() {
		return this.service;
	}

	public void setService(@Nullable String service) {
		this.service = StringUtils.hasText(service) ? service : null;
	}

	public @Nullable String getAddress() {
		return this.address;
	}

	public void setAddress(@Nullable String address) {
		this.address = StringUtils.hasText(address) ? address : null;
	}

	public String getHttpPrefix() {
		return this.httpPrefix;
	}

	public void setHttpPrefix(String httpPrefix) {
		this.httpPrefix = httpPrefix;
	}

	public Duration getTimeToLive() {
		return this.timeToLive;
	}

	public void setTimeToLive(Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

	public Duration getDrainDelay() {
		return this.drainDelay;
	}

	public void setDrainDelay(Duration drainDelay) {
		this.drainDelay = drainDelay;
	}

	public Map<String, String> getMetadata() {
		return this.metadata;
	}

	public void setMetadata(Map<String, String> metadata) {
		this.metadata = metadata;
	}

}
