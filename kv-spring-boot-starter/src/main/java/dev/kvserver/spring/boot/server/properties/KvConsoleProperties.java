package dev.kvserver.spring.boot.server.properties;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of the console in the browser.
 */
@ConfigurationProperties("kv.console")
public class KvConsoleProperties implements KvPropertyGroup {

	/**
	 * Whether the client port of the embedded server has the console, at /console/. By
	 * default, it does if HTTP is only served on loopback addresses and unix sockets, and
	 * the JSON gateway is enabled.
	 */
	private @Nullable Boolean enabled;

	/**
	 * Whether the server refuses changes that are made in the console. This only prevents
	 * accidents, since gRPC and the JSON gateway still accept them. By default, it does
	 * unless HTTP is only served on loopback addresses and unix sockets.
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
