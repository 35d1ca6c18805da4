package dev.kvserver.spring.boot.server.internal.options;

import java.util.List;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.core.NestedExceptionUtils;

/**
 * Loads the server's keys and certificates from an SSL bundle.
 */
final class SslBundleTlsSource implements TlsSource {

	private final SslBundles bundles;

	private final String name;

	SslBundleTlsSource(SslBundles bundles, String name) {
		this.bundles = bundles;
		this.name = name;
	}

	String name() {
		return this.name;
	}

	/**
	 * Loads the current content of the bundle.
	 * @throws org.springframework.boot.ssl.NoSuchSslBundleException if there is none
	 */
	@Override
	public TlsMaterial load() {
		SslBundle bundle = this.bundles.getBundle(this.name);
		try {
			if (bundle.getStores().getKeyStore() == null) {
				throw new TlsException("The SSL bundle '" + this.name + "' has no key");
			}
			// Without a trust store, Java would trust all public certificate authorities.
			boolean trusts = bundle.getStores().getTrustStore() != null;
			SslOptions options = bundle.getOptions();
			return new TlsMaterial(bundle.getManagers().getKeyManagerFactory(),
					trusts ? bundle.getManagers().getTrustManagerFactory() : null, list(options.getEnabledProtocols()),
					list(options.getCiphers()));
		}
		catch (IllegalStateException ex) {
			throw new TlsException("The SSL bundle '" + this.name + "' cannot be used: "
					+ NestedExceptionUtils.getMostSpecificCause(ex).getMessage(), ex);
		}
	}

	/** Only compares the names, since the content of a bundle can change. */
	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof SslBundleTlsSource material && material.name.equals(this.name);
	}

	@Override
	public int hashCode() {
		return this.name.hashCode();
	}

	private static List<String> list(String @Nullable [] values) {
		return (values != null) ? List.of(values) : List.of();
	}

	@Override
	public String toString() {
		return "SSL bundle '" + this.name + "'";
	}

}
