package dev.kvserver.etcd.internal;

import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;

import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsSource;
import io.grpc.TlsChannelCredentials;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

/**
 * The files with which the command connects to another cluster by TLS.
 *
 * @param authorities the CAs of the servers, empty for the JDK's default CAs
 * @param certificate the certificate of the client, empty for none
 * @param key its private key
 * @param anyServer whether to skip the verification of server certificates
 */
record ClientTlsFiles(String authorities, String certificate, String key, boolean anyServer) {

	void applyTo(GrpcKvStoreBuilder builder) throws FlagException {
		TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
		if (!this.certificate.isEmpty()) {
			PemFiles files = new PemFiles(Path.of(this.certificate), Path.of(this.key), null);
			tls.keyManager(load(files).keys().getKeyManagers());
		}
		if (this.anyServer) {
			tls.trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers());
		}
		else if (!this.authorities.isEmpty()) {
			TlsMaterial material = load(PemFiles.trusting(Path.of(this.authorities)));
			tls.trustManager(Objects.requireNonNull(material.trust()).getTrustManagers());
		}
		builder.credentials(tls.build());
	}

	private static TlsMaterial load(TlsSource files) throws FlagException {
		try {
			return files.load();
		}
		catch (TlsException ex) {
			throw new FlagException((ex.getCause() instanceof FileSystemException cause)
					? GoFiles.cannotOpen(cause.getFile(), cause) : String.valueOf(ex.getMessage()));
		}
	}

}
