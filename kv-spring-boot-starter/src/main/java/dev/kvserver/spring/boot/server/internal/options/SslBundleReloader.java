package dev.kvserver.spring.boot.server.internal.options;

import java.util.stream.Stream;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.ssl.SslBundles;

/**
 * Reloads the server's keys and certificates when one of their SSL bundles changes.
 */
public final class SslBundleReloader {

	private static final Log logger = LogFactory.getLog(SslBundleReloader.class);

	private final KvServer server;

	/** Registers update handlers, which cannot be removed. */
	public SslBundleReloader(KvServer server, SslBundles bundles) {
		this.server = server;
		Stream.of(server.options().port(), server.options().cluster().port())
			.flatMap(SslBundleReloader::bundle)
			.distinct()
			.forEach((name) -> bundles.addBundleUpdateHandler(name, (updated) -> onUpdate(name)));
	}

	private static Stream<String> bundle(PortOptions port) {
		TlsOptions tls = port.tls();
		return (tls != null && tls.source() instanceof SslBundleTlsSource material) ? Stream.of(material.name())
				: Stream.empty();
	}

	private void onUpdate(String bundle) {
		try {
			this.server.reloadTls();
		}
		catch (TlsException ex) {
			logger.warn("The SSL bundle '" + bundle + "' has changed but cannot be used. "
					+ "The KV server continues to use the previous one: " + ex.getMessage());
		}
	}

}
