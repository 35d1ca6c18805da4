package dev.kvserver.spring.config;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The {@link KvConfig} of each type, for code that cannot have it injected. Thread-safe.
 */
public interface KvConfigs {

	/**
	 * Returns the holder of a type. The first call binds its value, and throws an
	 * exception if the value is not valid.
	 * @param <T> the type
	 * @param type a class with {@link ConfigurationProperties @ConfigurationProperties}
	 * @return the holder, the same for all callers
	 */
	<T> KvConfig<T> get(Class<T> type);

}
