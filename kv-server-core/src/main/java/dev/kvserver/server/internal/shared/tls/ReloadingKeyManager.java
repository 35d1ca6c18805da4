package dev.kvserver.server.internal.shared.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.FileVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key and the certificate of a server, which are read again at the next handshake
 * after their files have changed, as in etcd. If the new files cannot be used, for
 * example because only one of them has been replaced so far, the previous ones are kept.
 * <p>
 * Each pair has its own alias, so that a handshake gets a certificate and a key that
 * match. Thread-safe.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {

	private static final Logger logger = LoggerFactory.getLogger(ReloadingKeyManager.class);

	private final PemFiles files;

	private volatile X509ExtendedKeyManager current;

	/** For handshakes that began before the last change. */
	private volatile X509ExtendedKeyManager previous;

	/** The files that were read last; empty if one is missing. Guarded by this. */
	private List<FileVersion> versions;

	/** Whether the files that were read last could not be used. Guarded by this. */
	private boolean failed;

	/** The number of the last pair. Guarded by this. */
	private int count = 1;

	ReloadingKeyManager(PemFiles files) throws IOException, GeneralSecurityException {
		this.files = files;
		this.versions = versions(files);
		this.current = files.keys("server-1");
		this.previous = this.current;
	}

	private static List<FileVersion> versions(PemFiles files) throws IOException {
		return List.of(FileVersion.of(files.certificate()), FileVersion.of(files.key()));
	}

	private synchronized X509ExtendedKeyManager latest() {
		List<FileVersion> found = List.of();
		try {
			found = versions(this.files);
			if (this.failed || !found.equals(this.versions)) {
				X509ExtendedKeyManager keys = this.files.keys("server-" + ++this.count);
				this.previous = this.current;
				this.current = keys;
				this.failed = false;
				logger.info("Loaded the changed certificate {}", this.files.certificate());
			}
		}
		catch (IOException | GeneralSecurityException | IllegalArgumentException | TlsException ex) {
			// The same files may be readable at the next handshake.
			this.failed = true;
			if (!found.equals(this.versions)) {
				logger.warn("The changed certificate {} and its key {} cannot be used, the previous ones are kept: {}",
						this.files.certificate(), this.files.key(), ex.toString());
			}
		}
		this.versions = found;
		return this.current;
	}

	@Override
	public @Nullable String chooseEngineServerAlias(String type, Principal @Nullable [] issuers,
			@Nullable SSLEngine engine) {
		return latest().chooseEngineServerAlias(type, issuers, engine);
	}

	@Override
	public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
		return latest().chooseServerAlias(type, issuers, socket);
	}

	@Override
	public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
		return latest().getServerAliases(type, issuers);
	}

	@Override
	public X509Certificate @Nullable [] getCertificateChain(String alias) {
		X509Certificate[] chain = this.current.getCertificateChain(alias);
		return (chain != null) ? chain : this.previous.getCertificateChain(alias);
	}

	@Override
	public @Nullable PrivateKey getPrivateKey(String alias) {
		PrivateKey key = this.current.getPrivateKey(alias);
		return (key != null) ? key : this.previous.getPrivateKey(alias);
	}

	/**
	 * For connections to other members. As in etcd, the certificate is sent regardless of
	 * the issuers that the server accepts.
	 */
	@Override
	public @Nullable String chooseEngineClientAlias(String[] types, Principal @Nullable [] issuers,
			@Nullable SSLEngine engine) {
		return latest().chooseEngineClientAlias(types, null, engine);
	}

	@Override
	public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
		return latest().chooseClientAlias(types, null, socket);
	}

	@Override
	public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
		return latest().getClientAliases(type, null);
	}

}
