package dev.kvserver.client.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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

import dev.kvserver.api.internal.SavedText;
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
				copy.keyManager(pem(chain, "the certificate chain"), pem(key, "the private key"),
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

	/**
	 * The JDK only finds a block at the start of a line, so not after the byte order mark
	 * of UTF-8.
	 */
	private static InputStream pem(byte[] file, String name) {
		String text = SavedText.decodePem(file, name).replace("\u00ef\u00bb\u00bf-----", "\n-----");
		return new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1));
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
			.generateCertificates(pem(roots, "the CA file"))) {
			store.setCertificateEntry("authority-" + store.size(), root);
		}
		TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
		factory.init(store);
		return factory.getTrustManagers();
	}

}
