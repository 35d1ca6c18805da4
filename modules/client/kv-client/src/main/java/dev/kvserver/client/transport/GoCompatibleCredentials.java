package dev.kvserver.client.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

import dev.kvserver.api.internal.tls.ServerTrustManager;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/**
 * Makes TLS credentials accept the same server certificates as Go; see
 * {@link ServerTrustManager}. The credentials use the JDK's TLS provider even if
 * BoringSSL is available, because BoringSSL runs its own key usage check.
 */
final class GoCompatibleCredentials {

	private GoCompatibleCredentials() {
	}

	/** Returns credentials with the same keys and certificate authorities. */
	static ChannelCredentials of(TlsChannelCredentials given) {
		SslContextBuilder copy = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
		List<KeyManager> keys = given.getKeyManagers();
		byte[] chain = given.getCertificateChain();
		byte[] key = given.getPrivateKey();
		try {
			if (keys != null) {
				keys.stream().filter(X509KeyManager.class::isInstance).findFirst().ifPresent(copy::keyManager);
			}
			else if (chain != null && key != null) {
				copy.keyManager(new ByteArrayInputStream(chain), new ByteArrayInputStream(key),
						given.getPrivateKeyPassword());
			}
			copy.trustManager(Stream.of(ServerTrustManager.of(trust(given)))
				.filter(X509TrustManager.class::isInstance)
				.findFirst()
				.orElseThrow(() -> new GeneralSecurityException("there is no trust manager for X.509")));
			return NettySslContextChannelCredentials.create(copy.build());
		}
		catch (IOException | GeneralSecurityException ex) {
			throw new IllegalArgumentException("credentials: " + ex.getMessage(), ex);
		}
	}

	private static TrustManager @Nullable [] trust(TlsChannelCredentials given)
			throws IOException, GeneralSecurityException {
		byte[] roots = given.getRootCertificates();
		if (roots == null) {
			List<TrustManager> managers = given.getTrustManagers();
			return (managers != null) ? managers.toArray(TrustManager[]::new) : null;
		}
		KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
		store.load(null, null);
		for (Certificate root : CertificateFactory.getInstance("X.509")
			.generateCertificates(new ByteArrayInputStream(roots))) {
			store.setCertificateEntry("authority-" + store.size(), root);
		}
		TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
		factory.init(store);
		return factory.getTrustManagers();
	}

}
