package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.KvServerFactory;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.devtools.restart.Restarter;

/**
 * Keeps a server with in-memory data open while the developer tools restart the
 * application. Only one context can use that server at a time. Any other context opens
 * its own server.
 */
public final class RestartServerFactory implements KvServerFactory {

	private static final Log logger = LogFactory.getLog(RestartServerFactory.class);

	private static final String ATTRIBUTE = "dev.kvserver.kept-store";

	@Override
	public KvServer open(KvServerOptions options) {
		Restarter restarter = restarter();
		if (restarter == null || options.store().isDurable() || options.cluster().peers() != null) {
			return KvServer.open(options);
		}
		RetainedServer kept = (RetainedServer) restarter.getOrAddAttribute(ATTRIBUTE,
				() -> new RetainedServer(options, KvServer.open(options), new AtomicBoolean()));
		if (!kept.inUse.compareAndSet(false, true)) {
			return KvServer.open(options);
		}
		if (kept.options.equals(options)) {
			// The options are equal, but the new ones refer to the new context's SSL
			// bundles.
			ServerInternals.of(kept.server).replaceOptions(options);
			return kept.server;
		}
		logger.info("The settings of the KV server have changed, so its in-memory data is discarded");
		restarter.removeAttribute(ATTRIBUTE);
		kept.server.close();
		return open(options);
	}

	/** Closes the server, unless it is being kept open across restarts. */
	@Override
	public void close(KvServer server) {
		Restarter restarter = restarter();
		Object kept = (restarter != null) ? restarter.getOrAddAttribute(ATTRIBUTE, () -> this) : null;
		if (kept instanceof RetainedServer same && same.server == server) {
			same.inUse.set(false);
		}
		else {
			server.close();
		}
		if (kept == this && restarter != null) {
			restarter.removeAttribute(ATTRIBUTE);
		}
	}

	/** Returns {@code null} if the developer tools do not restart the application. */
	private static @Nullable Restarter restarter() {
		try {
			Restarter restarter = Restarter.getInstance();
			return (restarter.getInitialUrls() != null) ? restarter : null;
		}
		catch (IllegalStateException ex) {
			return null;
		}
	}

	private record RetainedServer(KvServerOptions options, KvServer server, AtomicBoolean inUse) {

	}

}
