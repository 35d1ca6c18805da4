package dev.kvserver.spring.boot.internal.connection;

import java.util.List;

import javax.net.ssl.SSLException;

import dev.kvserver.api.internal.tls.ServerTrustManager;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.core.NestedExceptionUtils;

/** Creates Netty's SSL context from an SSL bundle. */
final class ClientTls {

	private static final String PROPERTY = "kv.client.tls.bundle";

	private ClientTls() {
	}

	/** Returns the bundle with that name, or {@code null} without a name. */
	static @Nullable SslBundle bundle(@Nullable String name, @Nullable SslBundles bundles) {
		if (name == null) {
			return null;
		}
		if (bundles == null) {
			throw new InvalidConfigurationPropertyValueException(PROPERTY, name, "The application has no SSL bundles.");
		}
		try {
			SslBundle bundle = bundles.getBundle(name);
			// Validated here, where the property is known.
			context(bundle);
			return bundle;
		}
		catch (NoSuchSslBundleException | IllegalStateException ex) {
			throw new InvalidConfigurationPropertyValueException(PROPERTY, name, innermost(ex) + ".");
		}
	}

	/**
	 * Returns a context for the bundle of the connection details. If the bundle was
	 * configured by name, the context is updated when the bundle changes.
	 */
	static SslContext context(SslBundle bundle, @Nullable String name, @Nullable SslBundles bundles) {
		if (name != null && bundles != null && bundles.getBundleNames().contains(name)
				&& bundles.getBundle(name) == bundle) {
			return ReloadingSslContext.of(name, bundles);
		}
		return context(bundle);
	}

	/** Returns a context that trusts the default certificates of the JVM. */
	static SslContext ofJava() {
		return build(builder().trustManager(ServerTrustManager.of(null)[0]));
	}

	static SslContext context(SslBundle bundle) {
		SslContextBuilder builder = builder();
		if (bundle.getStores().getKeyStore() != null) {
			builder.keyManager(bundle.getManagers().getKeyManagerFactory());
		}
		boolean trusting = bundle.getStores().getTrustStore() != null;
		builder.trustManager(ServerTrustManager.of(trusting ? bundle.getManagers().getTrustManagers() : null)[0]);
		SslOptions options = bundle.getOptions();
		String[] protocols = options.getEnabledProtocols();
		if (protocols != null) {
			builder.protocols(protocols);
		}
		String[] ciphers = options.getCiphers();
		if (ciphers != null) {
			builder.ciphers(List.of(ciphers), SupportedCipherSuiteFilter.INSTANCE);
		}
		return build(builder);
	}

	/**
	 * Uses the JDK provider, since BoringSSL would reject key usages that
	 * {@link ServerTrustManager} accepts.
	 */
	private static SslContextBuilder builder() {
		return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
	}

	private static SslContext build(SslContextBuilder builder) {
		try {
			return builder.build();
		}
		catch (SSLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	static String innermost(Throwable failure) {
		return String.valueOf(NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
	}

}
