package dev.kvserver.spring.boot.internal.discovery;

import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;

/**
 * Registers the web server and the gRPC server of this application when it accepts
 * traffic. A bean of this type replaces the default, which is
 * {@link dev.kvserver.client.naming.KvServices#register}.
 */
@FunctionalInterface
public interface KvRegistrar {

	/**
	 * Registers a server. Must not block.
	 * @param service the name of the service
	 * @param instance the address and metadata of the server
	 * @return the registration, which is closed when traffic is no longer accepted
	 */
	KvRegistration register(String service, KvServiceInstance instance);

	/** Registers the web server, by default with {@link #register}. */
	default KvRegistration registerWebServer(String service, KvServiceInstance instance) {
		return register(service, instance);
	}

}
