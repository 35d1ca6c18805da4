package dev.kvserver.server.tls;

import java.util.List;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

import org.jspecify.annotations.Nullable;

/**
 * The keys and certificates of a TLS server.
 *
 * @param keys the initialized factory with the key and the certificate of the server
 * @param trust the initialized factory with the CA certificates for clients, or
 * {@code null} if no client certificates are requested
 * @param protocols the JDK's names of the allowed versions; if empty, only the
 * {@link TlsOptions} restrict the versions
 * @param ciphers the allowed ciphers, with the same names as in
 * {@link TlsOptions#ciphers()}; if empty, only the {@link TlsOptions} restrict the
 * ciphers
 * @param clientKeys the initialized factory with the key and the certificate for
 * connections to other members
 */
public record TlsMaterial(KeyManagerFactory keys, @Nullable TrustManagerFactory trust, List<String> protocols,
		List<String> ciphers, KeyManagerFactory clientKeys) {

	/** Copies the lists. */
	public TlsMaterial {
		protocols = List.copyOf(protocols);
		ciphers = List.copyOf(ciphers);
	}

	/**
	 * Creates material that uses the same key for incoming and outgoing connections.
	 * @param keys the initialized factory with the key and the certificate of the server
	 * @param trust the initialized factory with the CA certificates for clients, or
	 * {@code null}
	 * @param protocols the JDK's names of the allowed versions
	 * @param ciphers the allowed ciphers
	 */
	public TlsMaterial(KeyManagerFactory keys, @Nullable TrustManagerFactory trust, List<String> protocols,
			List<String> ciphers) {
		this(keys, trust, protocols, ciphers, keys);
	}

	/**
	 * Returns a copy that uses a different key for connections to other members.
	 * @param value the initialized factory with the key and its certificate
	 * @return the material
	 */
	public TlsMaterial withClientKeys(KeyManagerFactory value) {
		return new TlsMaterial(this.keys, this.trust, this.protocols, this.ciphers, value);
	}

	/**
	 * Creates material that does not restrict versions or ciphers.
	 * @param keys the initialized factory with the key and the certificate of the server
	 * @param trust the initialized factory with the CA certificates for clients, or
	 * {@code null}
	 * @return the material
	 */
	public static TlsMaterial of(KeyManagerFactory keys, @Nullable TrustManagerFactory trust) {
		return new TlsMaterial(keys, trust, List.of(), List.of());
	}

}
