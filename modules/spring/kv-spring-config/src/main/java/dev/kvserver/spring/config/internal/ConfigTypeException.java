package dev.kvserver.spring.config.internal;

import dev.kvserver.spring.config.KvConfig;

/** Thrown if a {@link KvConfig} is requested for a type that cannot be bound. */
public final class ConfigTypeException extends KvConfigException {

	private static final long serialVersionUID = 1L;

	public ConfigTypeException(String type) {
		super("KvConfig<" + type + "> needs a type that is annotated with @ConfigurationProperties.",
				"Name a class as the type argument, and annotate this class, as in "
						+ "'@ConfigurationProperties(\"limits\") record Limits(int max) {}'.",
				null);
	}

}
