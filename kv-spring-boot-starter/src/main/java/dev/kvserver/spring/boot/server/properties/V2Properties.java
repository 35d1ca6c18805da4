package dev.kvserver.spring.boot.server.properties;

/**
 * Properties of etcd's v2 API.
 */
public class V2Properties {

	/**
	 * Whether the client port serves the v2 API of etcd 3.5 and earlier, at /v2/.
	 */
	private boolean enabled;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

}
