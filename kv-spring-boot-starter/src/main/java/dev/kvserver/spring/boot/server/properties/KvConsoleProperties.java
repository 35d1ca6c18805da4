package dev.kvserver.spring.boot.server.properties;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for the web console.
 */
@ConfigurationProperties("kv.console")
public class KvConsoleProperties implements KvPropertyGroup {

	/**
	 * Whether to serve the console at /console/ on the embedded server's client port. By
	 * default, the console is enabled if the JSON gateway is enabled and HTTP is served
	 * only on loopback addresses and unix sockets.
	 */
	private @Nullable Boolean enabled;

	/**
	 * Whether the server rejects changes that are made in the console. This only prevents
	 * accidents, since gRPC and the JSON gateway still accept changes. By default, the
	 * console is read-only unless HTTP is only served on loopback addresses and unix
	 * sockets.
	 */
	private @Nullable Boolean readOnly;

	public @Nullable Boolean getEnabled() {
		return this.enabled;
	}

	public void setEnabled(@Nullable Boolean enabled) {
		this.enabled = enabled;
	}

	public @Nullable Boolean getReadOnly() {
		return this.readOnly;
	}

	public void setReadOnly(@Nullable Boolean readOnly) {
		this.readOnly = readOnly;
	}

}
