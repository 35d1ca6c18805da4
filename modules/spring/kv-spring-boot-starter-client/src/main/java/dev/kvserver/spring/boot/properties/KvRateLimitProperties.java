package dev.kvserver.spring.boot.properties;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of rate limits with Bucket4j.
 */
@ConfigurationProperties("kv.rate-limit")
public class KvRateLimitProperties implements KvPropertyGroup {

	/**
	 * Prefix of the keys of Bucket4j's buckets.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private String prefix = "rate-limits/";

	/**
	 * Maximum number of keys for buckets. Each key has room for 16 buckets. Allow one key
	 * for every four buckets that are in use at a time. Changing this value resets the
	 * buckets.
	 */
	private int slots = 8192;

	/**
	 * Random text that is hashed with the name of each bucket, so that nobody can test
	 * guessed names or choose their slots. Changing this value resets the buckets. When
	 * not set, it is derived from 'kv.encryption.secret'. An empty value means no secret.
	 */
	@Setting({ Treatment.BINARY_SECRET, Treatment.KEEPS_EMPTY, Treatment.DEPLOYMENT_ONLY })
	private @Nullable String secret;

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = prefix;
	}

	public int getSlots() {
		return this.slots;
	}

	public void setSlots(int slots) {
		this.slots = slots;
	}

	public @Nullable String getSecret() {
		return this.secret;
	}

	public void setSecret(@Nullable String secret) {
		this.secret = secret;
	}

}
