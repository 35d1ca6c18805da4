package dev.kvserver.spring.boot.properties;

import java.time.Duration;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of the metadata store for Spring Integration.
 */
@ConfigurationProperties("kv.metadata")
public class KvMetadataProperties implements KvPropertyGroup {

	/**
	 * Prefix of the keys of Spring Integration's metadata store. An empty value means no
	 * prefix.
	 */
	@Setting({ Treatment.KEY_PREFIX, Treatment.KEEPS_EMPTY })
	private String prefix = "metadata/";

	/**
	 * Time to live of a metadata store entry, counted from its last write. By default,
	 * entries do not expire.
	 */
	private @Nullable Duration timeToLive;

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = prefix;
	}

	public @Nullable Duration getTimeToLive() {
		return this.timeToLive;
	}

	public void setTimeToLive(@Nullable Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

}
