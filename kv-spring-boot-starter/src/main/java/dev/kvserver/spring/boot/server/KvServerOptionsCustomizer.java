package dev.kvserver.spring.boot.server;

import dev.kvserver.server.options.KvServerOptions;

/**
 * Customizes the options of the server after the properties were applied. Beans of this
 * type are called in their {@link org.springframework.core.annotation.Order order}. The
 * store and the keepalive policy are defined by separate beans, and startup fails if a
 * customizer changes them.
 */
@FunctionalInterface
public interface KvServerOptionsCustomizer {

	/**
	 * Customizes the options. Called once, before the server is opened.
	 * @param options the options, as set by the properties and earlier customizers
	 */
	void customize(KvServerOptions.Builder options);

}
