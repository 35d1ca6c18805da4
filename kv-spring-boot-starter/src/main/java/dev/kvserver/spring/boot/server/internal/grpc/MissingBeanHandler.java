package dev.kvserver.spring.boot.server.internal.grpc;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Reacts to a property that names a bean which the context does not have. Without such a
 * handler among the beans, the start fails.
 */
@FunctionalInterface
public interface MissingBeanHandler {

	/** Receives the failure for one name. The start continues if this returns. */
	void handle(InvalidConfigurationPropertyValueException failure);

}
