package dev.kvserver.spring.boot.server.internal.embedded;

import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.server.internal.automode.AutoMode;
import dev.kvserver.spring.boot.server.internal.options.PodDefaults;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/** Provides the embedded server to the import of configuration. */
final class BootstrapServerProvider implements BootstrapServer.Provider {

	@Override
	public @Nullable String sharedUrl(Binder binder) {
		boolean auto = "auto".equalsIgnoreCase(binder.bind("kv.server.mode", String.class).orElse(""));
		return auto ? AutoMode.find(binder, PodDefaults.current()) : null;
	}

	@Override
	public @Nullable BootstrapServer open(Binder binder, SslBundles bundles) {
		return DefaultBootstrapServer.open(binder, bundles);
	}

}
