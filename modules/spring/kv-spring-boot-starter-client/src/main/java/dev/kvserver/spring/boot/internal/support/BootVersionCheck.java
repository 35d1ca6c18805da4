package dev.kvserver.spring.boot.internal.support;

import dev.kvserver.api.internal.Libraries;
import dev.kvserver.client.internal.endpoint.DiscoveryLibraries;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.util.ClassUtils;

/**
 * Fails startup if Spring Boot or a library is too old, before a missing class causes an
 * obscure error. This check only uses APIs that the old versions have. Versions newer
 * than the tested ones are accepted.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class BootVersionCheck implements ApplicationListener<ApplicationStartingEvent> {

	private static final String SERVER = "dev.kvserver.spring.boot.server.KvServerFactory";

	@Override
	public void onApplicationEvent(ApplicationStartingEvent event) {
		String version = SpringBootVersion.getVersion();
		if (version.matches("([1-3]|4\\.0)\\..*")) {
			boolean server = ClassUtils.isPresent(SERVER, event.getSpringApplication().getClassLoader());
			throw new IllegalStateException("dev.kvserver:kv-spring-boot-starter" + (server ? "" : "-client")
					+ " supports Spring Boot 4.1 and 4.2, but this application uses " + version + ".");
		}
		// Spring loads classes of these libraries before it creates a server or a client.
		Libraries.requireProtobuf();
		DiscoveryLibraries.requireGrpcForDiscovery();
	}

}
