package dev.kvserver.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import dev.kvserver.api.tls.ServerTrust;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import org.jspecify.annotations.Nullable;

/** Makes TLS credentials usable for all host names, see {@link ServerTrust}. */
final class AnyHostCredentials {

	private AnyHostCredentials() {
	}

	/** Returns credentials with the same keys and authorities. */
	static ChannelCredentials of(TlsChannelCredentials given) {
		TlsChannelCredentials.Builder copy = TlsChannelCredentials.newBuilder();
		List<KeyManager> keys = given.getKeyManagers();
		byte[] chain = given.getCertificateChain();
		byte[] key = given.getPrivateKey();
		try {
			if (keys != null) {
				copy.keyManager(keys.toArray(KeyManager[]::new));
			}
			else if (chain != null && key != null) {
				copy.keyManager(new ByteArrayInputStream(chain), new ByteArrayInputStream(key),
						given.getPrivateKeyPassword());
			}
			return copy.trustManager(ServerTrust.of(trust(given))).build();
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
