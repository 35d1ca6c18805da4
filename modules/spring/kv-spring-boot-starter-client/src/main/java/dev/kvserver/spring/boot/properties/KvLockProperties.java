package dev.kvserver.spring.boot.properties;

import java.time.Duration;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of locks.
 */
@ConfigurationProperties("kv.lock")
public class KvLockProperties implements KvPropertyGroup {

	/**
	 * Prefix of the keys of all locks and semaphores.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private String prefix = "locks/";

	/**
	 * Time after which a lock or a permit is released if its holder has failed. A holder
	 * that cannot reach the server loses the lock or permit after 90% of this time.
	 */
	private Duration timeToLive = Duration.ofSeconds(10);

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = prefix;
	}

	public Duration getTimeToLive() {
		return this.timeToLive;
	}

	public void setTimeToLive(Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

}
