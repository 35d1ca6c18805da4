package dev.kvserver.spring.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Properties of configuration that is imported from the store.
 */
@ConfigurationProperties("kv.config")
@Setting(Treatment.NEEDED_FOR_IMPORT)
public class KvConfigProperties implements KvPropertyGroup {

	/**
	 * Whether 'spring.config.import=kv:' imports anything. Disable it to start an
	 * application that fails because of a value in its own server.
	 */
	private boolean enabled = true;

	/**
	 * Properties that the store may set, such as 'limits' or 'server.tomcat.threads'. A
	 * name includes the properties below it. Log levels need no entry. All other imported
	 * properties are ignored.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> allow = new ArrayList<>();

	/**
	 * Allowed properties whose imported values may contain expressions and placeholders.
	 * A name includes the properties below it. Anyone who can write the keys of these
	 * properties can read all secrets of the application and run code in it.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> allowExpressions = new ArrayList<>();

	/**
	 * Prefix of the keys that 'spring.config.import=kv:' reads. It is followed by
	 * 'application' for keys that all applications share, and by the value of
	 * 'spring.application.name' for this application's own keys. An empty value means no
	 * prefix.
	 */
	@Setting({ Treatment.KEY_PREFIX, Treatment.KEEPS_EMPTY })
	private String prefix = "config/";

	/**
	 * Format of the configuration. With 'key-value', each property has its own key, such
	 * as 'config/orders/mail/host'. With 'yaml' and 'properties', one document is stored
	 * in a key such as 'config/orders/data'. With 'files', documents are stored in keys
	 * that are named like files, such as 'config/orders-dev.yml'.
	 */
	private Format format = Format.KEY_VALUE;

	/**
	 * Whether startup fails if the server to import from is unavailable. When disabled,
	 * all imports are optional, as with 'optional:kv:'.
	 */
	private boolean failFast = true;

	/**
	 * Whether to update the environment when imported configuration changes.
	 */
	private boolean watch = true;

	/**
	 * Time to wait after a change for further changes, which then take effect together.
	 */
	private Duration settleTime = Duration.ofMillis(200);

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public List<String> getAllow() {
		return this.allow;
	}

	public void setAllow(List<String> allow) {
		this.allow = allow;
	}

	public List<String> getAllowExpressions() {
		return this.allowExpressions;
	}

	public void setAllowExpressions(List<String> allowExpressions) {
		this.allowExpressions = allowExpressions;
	}

	public String getPrefix() {
		return this.prefix;
	}

	public void setPrefix(String prefix) {
		this.prefix = (prefix.isEmpty() || prefix.endsWith("/")) ? prefix : prefix + "/";
	}

	public Format getFormat() {
		return this.format;
	}

	public void setFormat(Format format) {
		this.format = format;
	}

	public boolean isFailFast() {
		return this.failFast;
	}

	public void setFailFast(boolean failFast) {
		this.failFast = failFast;
	}

	public boolean isWatch() {
		return this.watch;
	}

	public void setWatch(boolean watch) {
		this.watch = watch;
	}

	public Duration getSettleTime() {
		return this.settleTime;
	}

	public void setSettleTime(Duration settleTime) {
		this.settleTime = settleTime;
	}

	/** Format of the configuration. */
	public enum Format {

		/** A key for each property, with slashes instead of dots. */
		KEY_VALUE,
		/** A YAML document in the key {@code data}. */
		YAML,
		/** A properties document in the key {@code data}. */
		PROPERTIES,
		/** Documents in keys that are named like Spring Boot's files. */
		FILES

	}

}
