package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.server.options.KvServerOptions;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ApplicationContext;

/**
 * Warns once that callers are authenticated in a way that the server cannot repeat for
 * open streams. Thread-safe.
 */
final class UncheckedStreams {

	private static final Log logger = LogFactory.getLog(UncheckedStreams.class);

	private final ApplicationContext context;

	private final AtomicBoolean reported = new AtomicBoolean();

	UncheckedStreams(ApplicationContext context) {
		this.context = context;
	}

	/** {@code authentication} says what authenticates the callers. */
	void report(String authentication) {
		if (!this.reported.getAndSet(true)
				&& !this.context.getBean(KvServerOptions.class).auth().recheckInterval().isZero()) {
			logger.warn("The callers of the KV server are authenticated by " + authentication + ", which the server "
					+ "cannot ask again about open streams. A caller whose credentials are revoked therefore keeps "
					+ "its watches and leases. To cut it off, declare Spring gRPC's AuthenticationProcessInterceptor "
					+ "as a global interceptor, or check the credentials in a KvAuthenticator or a KvGuard. To accept "
					+ "this and turn off all such checks, set 'kv.server.auth.recheck-interval=0'");
		}
	}

}
