package dev.kvserver.spring.boot.connection;

import dev.kvserver.client.transport.GrpcKvStoreBuilder;

/**
 * Customizes the connection to external servers after the properties were applied,
 * including gRPC's channel builder through {@link GrpcKvStoreBuilder#customizer}. Beans
 * of this type are called in their {@link org.springframework.core.annotation.Order
 * order}. They are not called for the embedded server.
 */
@FunctionalInterface
public interface KvChannelCustomizer {

	/**
	 * Customizes the connection. Called once, before it is built.
	 * @param channel the connection, as configured by the properties and earlier
	 * customizers
	 */
	void customize(GrpcKvStoreBuilder channel);

}
