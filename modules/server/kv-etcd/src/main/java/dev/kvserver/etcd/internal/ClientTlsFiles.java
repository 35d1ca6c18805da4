package dev.kvserver.etcd.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.server.internal.shared.tls.PemFiles;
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

	void applyTo(GrpcKvStoreBuilder builder) throws IOException {
		TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
		if (!this.certificate.isEmpty()) {
			PemFiles files = new PemFiles(Path.of(this.certificate), Path.of(this.key), null);
			tls.keyManager(files.load().keys().getKeyManagers());
		}
		if (this.anyServer) {
			tls.trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers());
		}
		else if (!this.authorities.isEmpty()) {
			tls.trustManager(new File(this.authorities));
		}
		builder.credentials(tls.build());
	}

}
