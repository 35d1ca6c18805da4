package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.spring.boot.internal.settings.KnownProperties;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** The properties of the caches. */
@ConfigurationProperties("kv.cache")
public class KvCacheProperties implements KvPropertyGroup {

	/**
	 * Prefix of the keys in the store. Applications with the same prefix share their
	 * caches.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private String prefix = "caches/";

	/**
	 * Maximum time for which an instance may still use an entry after another instance
	 * has evicted or changed it. Caches are bypassed while the store takes longer to
	 * respond.
	 */
	private Duration maxStaleness = Duration.ofSeconds(2);

	/** Time after which an entry expires, counted from when it was stored. */
	private Duration timeToLive = Duration.ofMinutes(10);

	/** Maximum number of entries of a cache in each instance. */
	private long maxEntries = 10_000;

	/**
	 * Whether values are kept in the store, too, so that only one instance loads them.
	 */
	private boolean shared;

	/**
	 * Whether caches that are not shared return copies of their values, as shared caches
	 * do. Defaults to true if the application has Redis cache settings.
	 */
	private boolean copyValues;

	/**
	 * Whether caches follow Spring transactions, so that they keep only committed,
	 * current values.
	 */
	private boolean transactionAware = true;

	/**
	 * Caches that exist at startup, by name. Each can have its own 'time-to-live',
	 * 'max-entries', 'shared' and 'copy-values', as in 'kv.cache.caches.prices.shared'.
	 */
	private Map<String, Settings> caches = new LinkedHashMap<>();

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = prefix;
	}

	public Duration getMaxStaleness() {
		return this.maxStaleness;
	}

	public void setMaxStaleness(Duration maxStaleness) {
		this.maxStaleness = maxStaleness;
	}

	public Duration getTimeToLive() {
		return this.timeToLive;
	}

	public void setTimeToLive(Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

	public long getMaxEntries() {
		return this.maxEntries;
	}

	public void setMaxEntries(long maxEntries) {
		this.maxEntries = maxEntries;
	}

	public boolean isShared() {
		return this.shared;
	}

	public void setShared(boolean shared) {
		this.shared = shared;
	}

	public boolean isCopyValues() {
		return this.copyValues;
	}

	public void setCopyValues(boolean copyValues) {
		this.copyValues = copyValues;
	}

	public boolean isTransactionAware() {
		return this.transactionAware;
	}

	public void setTransactionAware(boolean transactionAware) {
		this.transactionAware = transactionAware;
	}

	public Map<String, Settings> getCaches() {
		return this.caches;
	}

	public void setCaches(Map<String, Settings> caches) {
		this.caches = caches;
	}

	/**
	 * Returns the settings of a cache. An environment variable can only spell its name in
	 * lower case and without punctuation.
	 */
	Settings settingsOf(String name) {
		return this.caches.getOrDefault(name, this.caches.getOrDefault(KnownProperties.plain(name), new Settings()));
	}

	/** The settings of one cache. Unset properties default to the global settings. */
	public static class Settings {

		/** Time after which an entry expires, counted from when it was stored. */
		private @Nullable Duration timeToLive;

		/** Maximum number of entries in each instance. */
		private @Nullable Long maxEntries;

		/** Whether values are kept in the store, too. */
		private @Nullable Boolean shared;

		/** Whether the cache returns copies of its values even if it is not shared. */
		private @Nullable Boolean copyValues;

		public @Nullable Duration getTimeToLive() {
			return this.timeToLive;
		}

		public void setTimeToLive(@Nullable Duration timeToLive) {
			this.timeToLive = timeToLive;
		}

		public @Nullable Long getMaxEntries() {
			return this.maxEntries;
		}

		public void setMaxEntries(@Nullable Long maxEntries) {
			this.maxEntries = maxEntries;
		}

		public @Nullable Boolean getShared() {
			return this.shared;
		}

		public void setShared(@Nullable Boolean shared) {
			this.shared = shared;
		}

		public @Nullable Boolean getCopyValues() {
			return this.copyValues;
		}

		public void setCopyValues(@Nullable Boolean copyValues) {
			this.copyValues = copyValues;
		}

	}

}
