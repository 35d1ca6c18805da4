package dev.kvserver.spring.boot.properties;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of service discovery.
 */
@ConfigurationProperties("kv.discovery")
public class KvDiscoveryProperties implements KvPropertyGroup {

	/**
	 * Maximum number of attempts for a gRPC call when an instance becomes unavailable,
	 * from 1 to 5. An instance may already have executed a call that is retried, so only
	 * use more than 1 if all calls are idempotent.
	 */
	private int maxAttempts = 1;

	public int getMaxAttempts() {
		return this.maxAttempts;
	}

	public void setMaxAttempts(int maxAttempts) {
		this.maxAttempts = maxAttempts;
	}

}
