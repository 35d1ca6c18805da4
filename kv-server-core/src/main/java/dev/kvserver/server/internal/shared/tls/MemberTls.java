package dev.kvserver.server.internal.shared.tls;

import java.security.GeneralSecurityException;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import dev.kvserver.api.internal.tls.ServerTrustManager;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.IssuerRestrictions;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** TLS for the connections that a member opens to other members. */
public final class MemberTls {

	private MemberTls() {
	}

	/**
	 * Creates the context for connections to other members of the cluster. Certificates
	 * that members create themselves are not verified, as in etcd. Blocks to load the
	 * keys and certificates.
	 * @param tls the options of the peer port; with {@code null}, the member has no
	 * certificate and trusts the authorities of the JVM
	 * @return the context
	 * @throws TlsException if the keys or certificates cannot be loaded
	 */
	public static SSLContext context(@Nullable TlsOptions tls) {
		KeyManager @Nullable [] keys = null;
		TrustManagerFactory trust = null;
		if (tls != null) {
			TlsMaterial material = tls.source().load();
			keys = material.clientKeys().getKeyManagers();
			trust = (tls.source() instanceof SelfSigned) ? InsecureTrustManagerFactory.INSTANCE : material.trust();
		}
		try {
			SSLContext context = SSLContext.getInstance("TLS");
			// The other member can send requests over this connection, so its issuers are
			// checked like those of a client.
			TrustManager[] servers = ServerTrustManager.of((trust != null) ? trust.getTrustManagers() : null,
					(chain, manager) -> IssuerRestrictions.SERVER.check(chain, manager.getAcceptedIssuers()));
			context.init(keys, servers, null);
			return context;
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("Each JDK supports TLS", ex);
		}
	}

}
