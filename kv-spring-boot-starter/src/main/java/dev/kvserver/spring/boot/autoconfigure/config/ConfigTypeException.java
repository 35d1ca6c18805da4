package dev.kvserver.spring.boot.autoconfigure.config;

/** Thrown if a {@link KvConfig} is requested for a type that cannot be bound. */
final class ConfigTypeException extends KvConfigException {

	private static final long serialVersionUID = 1L;

	ConfigTypeException(String type) {
		super("KvConfig<" + type + "> needs a type that is annotated with @ConfigurationProperties.",
				"Name a class as the type argument, and annotate this class, as in "
						+ "'@ConfigurationProperties(\"limits\") record Limits(int max) {}'.",
				null);
	}

}
