package dev.kvserver.spring.boot.server.properties;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;

/**
 * Properties of etcd's v2 API.
 */
public class V2Properties {

	/**
	 * Whether the client port serves the v2 API of etcd 3.5 and earlier, at /v2/.
	 */
	private boolean enabled;

	/**
	 * Prefix of the keys that hold the data of the v2 API. Must end with a slash.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private String prefix = "/v2/";

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = prefix;
	}

}
