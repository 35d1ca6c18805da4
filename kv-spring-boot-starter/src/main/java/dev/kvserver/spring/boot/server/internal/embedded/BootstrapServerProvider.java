package dev.kvserver.spring.boot.server.internal.embedded;

import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/** Provides the embedded server to the configuration import. */
final class BootstrapServerProvider implements BootstrapServer.Provider {

	@Override
	public @Nullable BootstrapServer open(Binder binder, BindHandler decryption, SslBundles bundles) {
		return DefaultBootstrapServer.open(binder, decryption, bundles);
	}

}
