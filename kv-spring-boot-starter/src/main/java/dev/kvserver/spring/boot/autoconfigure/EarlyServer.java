package dev.kvserver.spring.boot.autoconfigure;

import java.util.Map;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvServerStatus;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/**
 * The embedded server, opened before the application context exists, to import
 * configuration from its data directory. The context uses this server unless its final
 * options differ, for example because of customizers or declared users. Thread-safe.
 */
public final class EarlyServer implements AutoCloseable {

	private static final Log logger = LogFactory.getLog(EarlyServer.class);

	private final KvStore store;

	/** Null after it was taken over or closed. Guarded by this. */
	private @Nullable KvServer server;

	private EarlyServer(KvServer server) {
		this.server = server;
		this.store = server.store();
	}

	/**
	 * Opens the server, which does not listen yet.
	 * @param binder binds the properties
	 * @param bundles the SSL bundles
	 * @return the server, or {@code null} without a data directory, since there is no
	 * data then
	 */
	public static @Nullable EarlyServer open(Binder binder, SslBundles bundles) {
		// With a misspelled property, the data directory could be created for a single
		// server instead of a member of a cluster.
		UnknownPropertyCheck.check(binder);
		KvServerProperties properties = binder.bindOrCreate("kv.server", KvServerProperties.class);
		// The files of profiles are read later, and can declare other users.
		properties.getAuth().setEnabled(null);
		properties.getAuth().setUsers(Map.of());
		properties.getAuth().setRoles(Map.of());
		KvClusterProperties cluster = binder.bindOrCreate("kv.cluster", KvClusterProperties.class);
		String name = binder.bind("spring.application.name", String.class).orElse("");
		KvServerOptions options = PropertiesOptions
			.builder(properties, cluster, name.isEmpty() ? "default" : name, bundles, null)
			.build();
		return (options.store().dataDirectory() != null) ? new EarlyServer(KvServer.open(options)) : null;
	}

	/**
	 * The store of the server.
	 * @return the store, usable until the server is closed
	 */
	public KvStore store() {
		return this.store;
	}

	/**
	 * Checks that the server can still take part in its cluster.
	 * @throws dev.kvserver.server.failure.MembershipException if it cannot
	 */
	public synchronized void requireMember() {
		if (this.server != null) {
			this.server.requireMember();
		}
	}

	/** Returns the server, or {@code null} if its options differ or it was closed. */
	private synchronized @Nullable KvServer takeOver(KvServerOptions options) {
		KvServer open = this.server;
		if (open == null || !open.options().equals(options)) {
			close();
			return null;
		}
		open.replaceOptions(options);
		this.server = null;
		logLeader(open);
		return open;
	}

	/** Spring Boot discards what is logged before it has read the configuration. */
	private static void logLeader(KvServer server) {
		try {
			KvServerStatus status = server.status();
			if (status.members().size() > 1 && status.leaderId() != 0) {
				logger.info("The cluster has the leader " + Long.toHexString(status.leaderId())
						+ ", and this is member " + Long.toHexString(status.memberId()));
			}
		}
		catch (IllegalStateException ex) {
			// The server is being reopened, and will log its leader.
		}
	}

	/**
	 * Closes the server unless it was taken over. Closing again does nothing.
	 */
	@Override
	public synchronized void close() {
		KvServer open = this.server;
		this.server = null;
		if (open != null) {
			open.close();
		}
	}

	/** Uses the server that is already open if possible. */
	static final class Factory implements KvStoreFactory {

		private final @Nullable EarlyServer early;

		Factory(@Nullable EarlyServer early) {
			this.early = early;
		}

		@Override
		public KvServer open(KvServerOptions options) {
			KvServer taken = (this.early != null) ? this.early.takeOver(options) : null;
			return (taken != null) ? taken : KvServer.open(options);
		}

	}

}
