package dev.kvserver.server.internal.shared.tls;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.KeyChecks;
import dev.kvserver.server.internal.shared.crypto.PemKeys;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsSource;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key and certificates from PEM files, as etcd does. A renewed certificate and
 * its key take effect with the next handshake; the CA certificates are only read by
 * {@link #load()}.
 *
 * @param certificate the certificate of the server, followed by intermediate certificates
 * @param key its private key, which must not be encrypted
 * @param authorities the CA certificates that clients are verified with, or {@code null}
 */
public record PemFiles(Path certificate, Path key, @Nullable Path authorities) implements TlsSource {

	private static final String ENCODING = ", or the file is not UTF-8";

	@Override
	public TlsMaterial load() {
		try {
			TrustManagerFactory trust = (this.authorities != null) ? trust(this.authorities) : null;
			return TlsMaterial.of(new KeyManagerFactoryWrapper(new ReloadingKeyManager(this)), trust);
		}
		catch (IOException | GeneralSecurityException | IllegalArgumentException ex) {
			throw unusable("The files " + this.certificate + " and " + this.key, ex);
		}
	}

	/**
	 * Returns a source without a key, for a member that only verifies others when it
	 * connects to them. A port cannot use it.
	 * @param authorities the CA certificates
	 * @return the source
	 */
	public static TlsSource trusting(Path authorities) {
		return () -> {
			try {
				KeyManagerFactory none = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
				none.init(emptyStore(), new char[0]);
				return TlsMaterial.of(none, trust(authorities));
			}
			catch (IOException | GeneralSecurityException | IllegalArgumentException ex) {
				throw unusable("The file " + authorities, ex);
			}
		};
	}

	private static TlsException unusable(String files, Exception cause) {
		// The message of a missing or forbidden file has only its name.
		String reason = (cause instanceof FileSystemException) ? cause.toString() : cause.getMessage();
		return new TlsException(files + " cannot be used: " + reason, cause);
	}

	/**
	 * Reads the key and its certificate.
	 * @param alias the alias of the pair
	 * @throws TlsException if they do not match
	 */
	X509ExtendedKeyManager keys(String alias) throws IOException, GeneralSecurityException {
		List<X509Certificate> chain = certificates(this.certificate);
		KeyManagerFactory factory = keys(alias, key(this.key, chain.get(0)), chain);
		X509ExtendedKeyManager keys = (X509ExtendedKeyManager) factory.getKeyManagers()[0];
		KeyChecks.requireKey(keys);
		return keys;
	}

	/**
	 * The factory requires a key store. The key store is never written to a file, so its
	 * password is empty. It uses JKS so that, as in etcd, the certificates are sent as
	 * they are listed. PKCS12 would reject anything but a strict chain, and would be slow
	 * to encrypt the key.
	 */
	static KeyManagerFactory keys(String alias, PrivateKey key, List<X509Certificate> chain)
			throws IOException, GeneralSecurityException {
		char[] password = new char[0];
		KeyStore store = emptyStore();
		store.setKeyEntry(alias, key, password, chain.toArray(new Certificate[0]));
		KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
		factory.init(store, password);
		return factory;
	}

	private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
		KeyStore store = KeyStore.getInstance("JKS");
		store.load(null, null);
		return store;
	}

	private static TrustManagerFactory trust(Path authorities) throws IOException, GeneralSecurityException {
		KeyStore store = emptyStore();
		int number = 0;
		for (X509Certificate authority : certificates(authorities)) {
			store.setCertificateEntry("authority-" + number++, authority);
		}
		TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
		trust.init(store);
		return trust;
	}

	/** Reads at least one certificate. */
	static List<X509Certificate> certificates(Path file) throws IOException, GeneralSecurityException {
		List<X509Certificate> certificates = PemKeys.certificates(text(file));
		if (certificates.isEmpty()) {
			throw new IllegalArgumentException("There is no certificate in PEM format in " + file + ENCODING);
		}
		return certificates;
	}

	static PrivateKey key(Path file, X509Certificate owner) throws IOException, GeneralSecurityException {
		PrivateKey found = PemKeys.privateKey(text(file), owner.getPublicKey().getAlgorithm());
		if (found == null) {
			throw new IllegalArgumentException("There is no private key in " + file + ENCODING);
		}
		return found;
	}

	private static String text(Path file) throws IOException {
		return SavedText.decodePem(Files.readAllBytes(file), file);
	}

}
