package dev.kvserver.spring.boot.server.internal.grpc;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Handles a property that refers to a missing bean. If the context has no {@code
 * MissingBeanHandler}, such a property fails startup.
 */
@FunctionalInterface
public interface MissingBeanHandler {

	/** Receives the failure for one name. Startup continues if this method returns. */
	void handle(InvalidConfigurationPropertyValueException failure);

}
