package dev.kvserver.spring.boot.connection;

import dev.kvserver.client.KvClientBuilder;

/**
 * Customizes the client after the properties were applied. Beans of this type are called
 * in their {@link org.springframework.core.annotation.Order order}.
 */
@FunctionalInterface
public interface KvClientCustomizer {

	/**
	 * Customizes the client. Called once, before it is built.
	 * @param client the client, as configured by the properties and earlier customizers
	 */
	void customize(KvClientBuilder client);

}
