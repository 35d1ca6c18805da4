package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ServerInterceptor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clients out of the store until the application has said who may use it. This
 * concerns an application that has Spring Security, whose web rules do not apply to the
 * store, and one that maps callers to users, which has no effect without authentication.
 * An interceptor or a guard never opens the store, since it may not check the caller.
 * Thread-safe.
 */
public final class AccessGate {

	private static final String WITH_SECURITY = "the application has Spring Security, and has not said who may use "
			+ "its KV store. Declare users with 'kv.server.auth.enabled=true', and map principals to them in "
			+ "'kv.server.auth.principals'. Or require certificates with 'kv.server.tls.client-auth=require'. Or set "
			+ "'kv.server.auth.enabled=false' to admit everyone whom your interceptors and guards do not reject, "
			+ "in a profile for development unless that is also right for production";

	private static final String WITH_MAPPING = "the application maps callers to users, with a KvAuthenticator or "
			+ "'kv.server.auth.principals', which has no effect without authentication. Set "
			+ "'kv.server.auth.enabled=true', or admit everyone with 'kv.server.auth.enabled=false' "
			+ "in a profile for development";

	private static final Log logger = LogFactory.getLog(AccessGate.class);

	private final boolean needed;

	private final String reason;

	private final AtomicBoolean reported = new AtomicBoolean();

	/** {@code secured} says whether this is a {@link SecuredApplication}. */
	public AccessGate(InterceptorBeans beans, KvServerOptions options, boolean secured) {
		this.needed = (secured || beans.authenticator() != null) && options.auth().declaration() == null
				&& !requiresCertificates(options.port());
		this.reason = (beans.authenticator() != null) ? WITH_MAPPING : WITH_SECURITY;
	}

	/** The JSON gateway does not show the certificate to interceptors. */
	private static boolean requiresCertificates(PortOptions port) {
		List<PortAddress> addresses = Stream.of(Serves.ALL, Serves.HTTP)
			.flatMap((serves) -> port.listenAddresses(serves).stream())
			.toList();
		return !addresses.isEmpty() && addresses.stream().allMatch(port::requiresCertificate);
	}

	/** Whether only this gate keeps clients out. */
	public boolean isNeeded() {
		return this.needed;
	}

	/** Returns the interceptor that closes a chain, {@code null} if it stays open. */
	@Nullable ServerInterceptor interceptor() {
		return this.needed ? SecurityInterceptors.requireAuthentication(this.reason) : null;
	}

	/** Logs once that the store is closed, when a port is about to serve it. */
	public void report() {
		if (this.needed && !this.reported.getAndSet(true)) {
			logger.warn("The KV server serves only health, version and metrics while its authentication is disabled: "
					+ this.reason + ". If only this application uses the store, close the port with "
					+ "'kv.server.listen.enabled=false'");
		}
	}

}
