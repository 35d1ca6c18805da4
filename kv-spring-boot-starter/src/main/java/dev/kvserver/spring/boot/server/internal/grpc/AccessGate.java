package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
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
 * Thread-safe.
 */
public final class AccessGate {

	private static final String WITH_SECURITY = "the application has Spring Security, and has not said who may use "
			+ "its KV store. Declare users with 'kv.server.auth.enabled=true', and map principals to them in "
			+ "'kv.server.auth.principals'. Or require certificates with 'kv.server.tls.client-auth=require', define "
			+ "an interceptor or a KvGuard bean, or admit everyone with 'kv.server.auth.enabled=false'";

	private static final String WITH_MAPPING = "the application maps callers to users, with a KvAuthenticator or "
			+ "'kv.server.auth.principals', which has no effect without authentication. Set "
			+ "'kv.server.auth.enabled=true', or admit everyone with 'kv.server.auth.enabled=false'";

	private static final Log logger = LogFactory.getLog(AccessGate.class);

	private final InterceptorBeans beans;

	private final boolean needed;

	private final String reason;

	private final ServerInterceptor interceptor;

	private final AtomicBoolean reported = new AtomicBoolean();

	/** {@code secured} says whether this is a {@link SecuredApplication}. */
	public AccessGate(InterceptorBeans beans, KvServerOptions options, boolean secured) {
		this.beans = beans;
		this.needed = (secured || beans.authenticator() != null) && options.auth().declaration() == null
				&& !requiresCertificates(options.port());
		this.reason = (beans.authenticator() != null) ? WITH_MAPPING : WITH_SECURITY;
		this.interceptor = SecurityInterceptors.requireAuthentication(this.reason);
	}

	/** The JSON gateway does not show the certificate to interceptors. */
	private static boolean requiresCertificates(PortOptions port) {
		List<PortAddress> addresses = Stream.of(Serves.ALL, Serves.HTTP)
			.flatMap((serves) -> port.listenAddresses(serves).stream())
			.toList();
		return !addresses.isEmpty() && addresses.stream().allMatch(port::requiresCertificate);
	}

	/** Whether only this gate or the application's own beans keep clients out. */
	public boolean isNeeded() {
		return this.needed;
	}

	/**
	 * Returns the interceptor that closes a chain, {@code null} if the chain stays open.
	 * @param applied the application's interceptors that see the calls of that chain
	 */
	@Nullable ServerInterceptor before(List<ServerInterceptor> applied) {
		boolean decided = this.beans.authenticator() == null
				&& (this.beans.hasGuard() || applied.stream().anyMatch(this.beans::isOwn));
		return (this.needed && !decided) ? this.interceptor : null;
	}

	/** Logs once who decides about access, when a port is about to use a chain. */
	public void report(List<ServerInterceptor> chain) {
		if (!this.needed || this.reported.getAndSet(true)) {
			return;
		}
		Map<String, ServerInterceptor> own = this.beans.own();
		if (chain.contains(this.interceptor)) {
			logger.warn("The KV server serves only health, version and metrics while its authentication is disabled: "
					+ this.reason + ". If only this application uses the store, close the port with "
					+ "'kv.server.listen.enabled=false'");
		}
		else if (!this.beans.hasGuard() && own.values().stream().noneMatch(AccessGate::isKnown)) {
			logger.warn("The interceptors " + own.keySet() + " decide who may use the KV store, since a "
					+ "SecurityFilterChain does not apply to it. If they do not check the caller, declare users with "
					+ "'kv.server.auth.enabled=true'. Otherwise, 'kv.server.auth.enabled=false' ends this warning");
		}
	}

	/** Spring Security's interceptor decides, and the test fixture's admits the test. */
	private static boolean isKnown(ServerInterceptor own) {
		return GrpcLibraries.isSpringSecurity(own) || own instanceof KvBuiltInInterceptor;
	}

}
