package dev.kvserver.spring.boot.server.internal.embedded;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.internal.settings.UnknownPropertyCheck;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.internal.options.BootstrapDatabase;
import dev.kvserver.spring.boot.server.internal.options.PeerSecurity;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.internal.options.StoreOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.FileSystemUtils;

/**
 * The embedded server, opened before the application context exists, to import
 * configuration from its data directory, its cluster or its database. The context uses
 * this server unless its final options differ, for example because of customizers or
 * declared users. With a database, the options always differ, since the context gets its
 * connections from beans. Thread-safe.
 */
public final class DefaultBootstrapServer implements BootstrapServer {

	private static final Log logger = LogFactory.getLog(DefaultBootstrapServer.class);

	private static final Duration REPORT_FIRST = Duration.ofSeconds(5);

	private static final Duration MAX_REPORT_INTERVAL = Duration.ofSeconds(30);

	private final KvServerOptions options;

	/**
	 * The store and backup options, derived from the properties that were known at import
	 * time.
	 */
	private final StoreOptions declared;

	private final @Nullable BootstrapDatabase database;

	private final ManagedServer managed;

	/** What the directories contained before a snapshot was restored. */
	private final Set<File> preexistingFiles;

	/** Whether the data directory or the database had no data before. */
	private final boolean fresh;

	private final Duration startTimeout;

	private final long beginNanos = System.nanoTime();

	/**
	 * Whether a snapshot was restored, in which case the restore must not be repeated.
	 * Guarded by this.
	 */
	private boolean restored;

	/** Null after the server was handed over or closed. Guarded by this. */
	private @Nullable KvServer server;

	private DefaultBootstrapServer(KvServerOptions options, StoreOptions declared, @Nullable BootstrapDatabase database,
			boolean fresh, Duration startTimeout) {
		this.declared = declared;
		this.database = database;
		this.options = options;
		this.preexistingFiles = (options.store().restore() != null) ? files() : Set.of();
		this.managed = new ManagedServer(ManagedServer.DEFAULT_FACTORY, options);
		this.server = this.managed.server();
		this.fresh = fresh;
		this.startTimeout = startTimeout;
	}

	/**
	 * Opens the server, which does not listen yet.
	 * @param binder binds the properties
	 * @param decryption decrypts their values
	 * @param bundles the SSL bundles
	 * @return the server, or {@code null} if there is no data to import because the
	 * server has no data directory, no database, no cluster and no backup to restore
	 */
	public static @Nullable DefaultBootstrapServer open(Binder binder, BindHandler decryption, SslBundles bundles) {
		// Check the names first. A misspelled property could cause the data directory to
		// be created for a single server instead of a cluster member.
		UnknownPropertyCheck.check(binder);
		EarlyProperties properties = new EarlyProperties(binder, decryption);
		StoreProperties store = properties.server().getStore();
		BootstrapDatabase.Provider provider = BootstrapDatabase.Provider.find();
		if (provider == null || store.excludesDatabase()) {
			return open(binder, bundles, properties, StoreOptionsMapper.options(store), null);
		}
		BootstrapDatabase database = provider.open(store.getJdbc(), binder, decryption);
		if (database == null) {
			return open(binder, bundles, properties, StoreOptionsMapper.options(store, null), null);
		}
		try {
			return open(binder, bundles, properties, StoreOptionsMapper.options(store, database.database()), database);
		}
		catch (RuntimeException ex) {
			database.close();
			throw ex;
		}
	}

	private static @Nullable DefaultBootstrapServer open(Binder binder, SslBundles bundles, EarlyProperties known,
			StoreOptions store, @Nullable BootstrapDatabase database) {
		KvServerProperties properties = known.server();
		boolean users = Boolean.TRUE.equals(properties.getAuth().getEnabled());
		properties.getAuth().setEnabled(null);
		KvClusterProperties cluster = known.cluster();
		KvServerOptions options = ServerOptionsMapper.options(properties, cluster, known.backup(), binder, bundles,
				store, properties.getGrpc().getKeepalive().options(),
				(builder) -> withoutFormatRise(builder, Build.CURRENT), null);
		known.requireUsableFor(options);
		PeerSecurity.requireProtection(options, users);
		KvBackup backup = options.store().backup();
		KvBackup deferred = (backup != null) ? new DeferredBackup(backup) : null;
		boolean restores = options.store().restore() != null || (deferred != null && deferred.restoresIfEmpty());
		boolean alone = options.cluster().peers() == null;
		if (!options.store().isDurable() && alone && !restores) {
			return null;
		}
		boolean fresh = (database != null) ? !database.hasStore() : !hasData(options.store());
		// A new, empty store has nothing to import, so use an in-memory server instead. A
		// data directory must stay untouched, since the final options may still specify a
		// snapshot or a cluster for it. A database must stay untouched, since its
		// migrations have not run yet.
		boolean empty = alone && fresh && !restores;
		KvServerOptions early = options.toBuilder().backup(deferred).build();
		if (empty) {
			early = KvServerOptions.builder().memoryBytes(MemoryPlan.SMALL_BYTES).build();
		}
		else if (fresh && database != null) {
			early = restoringIntoMemory(options);
		}
		return new DefaultBootstrapServer(early, options.toBuilder().backup(backup).build().store(), database, fresh,
				cluster.getStartTimeout());
	}

	/**
	 * Returns options that restore the snapshot into memory instead of into the database.
	 * The snapshot is treated like a backup. Only the application context may create the
	 * tables, since its beans determine the tables' owner and schema.
	 */
	private static KvServerOptions restoringIntoMemory(KvServerOptions options) {
		RestoreOptions snapshot = Objects.requireNonNull(options.store().restore());
		RestoreOptions restore = snapshot.toBuilder().backup(snapshot.from().toString()).build();
		StoreOptions store = options.store()
			.toBuilder()
			.database(null)
			.copyDirectory(null)
			.keyQuotaBytes(0)
			.restore(restore)
			.build();
		return options.toBuilder().store(store).build();
	}

	private static boolean hasData(StoreOptions store) {
		Path data = store.dataDirectory();
		KvDataDirectory directory = (data != null) ? new KvDataDirectory(data, store.walDirectory()) : null;
		return directory != null && (directory.belongsToSingleServer() || directory.belongsToCluster());
	}

	/**
	 * Returns options that keep the data's current format level. Raising the level cannot
	 * be undone, and a profile or a customizer may still limit the level later. If the
	 * final options allow a higher level, they differ from the returned options, so the
	 * server is reopened.
	 */
	static KvServerOptions withoutFormatRise(KvServerOptions.Builder builder, Build build) {
		KvServerOptions options = builder.build();
		Path data = options.store().dataDirectory();
		int stored = (data != null) ? new KvDataDirectory(data, options.store().walDirectory()).formatLevel() : 0;
		int level = Math.max(stored, build.minLevel());
		boolean rises = build.limitedTo(options.maxFormatLevel()).defaultLevel() > level;
		return rises ? builder.maxFormatLevel(level).build() : options;
	}

	@Override
	public KvStore store() {
		return this.managed.server().store();
	}

	@Override
	public boolean restoresIntoMemory() {
		StoreOptions store = this.options.store();
		return (store.backup() != null || store.restore() != null) && !store.isDurable()
				&& this.options.cluster().peers() == null;
	}

	@Override
	public synchronized void requireMember() {
		if (this.server != null) {
			ServerInternals.of(this.server).requireMember();
		}
	}

	@Override
	public synchronized String reason() {
		return (this.server != null) ? this.server.health().reason() : "";
	}

	@Override
	public boolean awaitMajority() {
		KvServer open;
		synchronized (this) {
			open = this.server;
		}
		if (open == null || !DefaultEmbeddedServer.hasOtherServers(open.options())) {
			return false;
		}
		try (MajorityWait wait = new MajorityWait(open, this.startTimeout.minus(waited()))) {
			long millis = REPORT_FIRST.toMillis();
			while (!wait.await(millis)) {
				System.err.println("Waiting for the KV cluster to import the configuration (" + waited().toSeconds()
						+ " of " + this.startTimeout.toSeconds() + " s, 'kv.cluster.start-timeout'). " + reason());
				millis = Math.min(2 * millis, MAX_REPORT_INTERVAL.toMillis());
			}
			return wait.hasSucceeded();
		}
	}

	private Duration waited() {
		return Duration.ofNanos(System.nanoTime() - this.beginNanos);
	}

	/**
	 * Returns the server for the application context. The bootstrap server is reused if
	 * the context would open it with the same factory and options. Otherwise, it is
	 * closed and a new server is opened.
	 */
	public synchronized ManagedServer handOver(KvServerFactory factory, KvServerOptions next) {
		requireSameStore(next);
		boolean kept = factory.equals(ManagedServer.DEFAULT_FACTORY) && takeOver(next);
		return kept ? this.managed : new ManagedServer(factory, closeFor(next));
	}

	/**
	 * Hands the server over to the context, unless the context needs different options or
	 * the server was closed.
	 */
	private synchronized boolean takeOver(KvServerOptions next) {
		KvServerOptions options = (this.options.store().backup() instanceof DeferredBackup deferred)
				? next.toBuilder().backup(deferred).build() : next;
		KvServer open = this.server;
		if (open == null || !open.options().equals(options)) {
			return false;
		}
		ServerInternals.of(open).replaceOptions(options);
		confirmBackups();
		this.server = null;
		logLeader(open);
		return true;
	}

	/**
	 * Closes the server, and returns the options with which the next server opens the
	 * same data.
	 */
	private synchronized KvServerOptions closeFor(KvServerOptions next) {
		if (this.fresh && this.options.store().dataDirectory() != null) {
			// Start the backups before closing: only this server knows which backup it
			// has restored, and can record that in the backup location.
			confirmBackups();
		}
		close();
		if (this.restored && this.options.cluster().peers() == null && next.cluster().peers() != null
				&& next.store().restore() != null) {
			// Discard the restored files. Otherwise, each instance of the new cluster
			// would have its own history.
			files().stream()
				.filter((file) -> !this.preexistingFiles.contains(file))
				.forEach(FileSystemUtils::deleteRecursively);
			this.restored = false;
		}
		return this.restored ? next.toBuilder().restore(null).build() : next;
	}

	/**
	 * Fails if the final options specify a different store from the one that the import
	 * used. Another directory would not contain the imported configuration. With
	 * different backup settings, a cluster that has lost its data could be bootstrapped
	 * without a backup, or from the wrong backup.
	 */
	private void requireSameStore(KvServerOptions next) {
		KvDatabase contextDatabase = next.store().database();
		if (this.database != null && contextDatabase != null) {
			this.database.requireSameTables(contextDatabase);
		}
		else if (this.database != null || contextDatabase != null) {
			throw new InvalidPropertiesException(
					"The database has changed after the KV server was opened to import configuration.",
					"Set 'kv.server.store.type', 'spring.datasource.url' and 'kv.server.store.jdbc.*' to their final "
							+ "values, beside 'spring.config.import' or in environment variables. The files of "
							+ "profiles, service connections and a StoreOptions bean come too late.");
		}
		if (!Objects.equals(directory(this.declared), directory(next.store()))) {
			throw new InvalidPropertiesException(
					"The data directory has changed after the KV server was opened to import configuration.",
					"Set 'kv.server.store.data-dir' to the final directory, beside 'spring.config.import' or in an "
							+ "environment variable. The files of profiles and a StoreOptions bean come too late.");
		}
		// Without the copy directory, the import loads all values into the heap, and
		// would fail once the data has grown.
		if (this.declared.copyDirectory() == null && next.store().copyDirectory() != null) {
			throw new InvalidPropertiesException(
					"The directory of the copy was set after the KV server was opened to import configuration.",
					"Set 'kv.server.store.jdbc.copy-dir' beside 'spring.config.import' or in an environment variable. "
							+ "The files of profiles and a StoreOptions bean come too late.");
		}
		// Require the same quota. Otherwise, each startup would briefly change the quota
		// for all instances.
		if (contextDatabase != null && (isOverridden(this.declared.quotaBytes(), next.store().quotaBytes())
				|| isOverridden(this.declared.keyQuotaBytes(), next.store().keyQuotaBytes()))) {
			throw new InvalidPropertiesException(
					"The quota has changed after the KV server was opened to import configuration.",
					"Set 'kv.server.store.quota' and 'kv.server.store.jdbc.key-quota' in one place only, or in "
							+ "environment variables. The files of profiles and a StoreOptions bean come too late.");
		}
		if (!Objects.equals(this.declared.backup(), next.store().backup())) {
			throw new InvalidPropertiesException(
					"The settings of the backups have changed after the KV server was opened to import configuration.",
					"Set 'kv.backup.*' beside 'spring.config.import' or in environment variables. "
							+ "The files of profiles and customizers come too late.");
		}
	}

	private static boolean isOverridden(long earlyBytes, long finalBytes) {
		return earlyBytes != 0 && earlyBytes != finalBytes;
	}

	private static @Nullable Path directory(StoreOptions store) {
		Path data = store.dataDirectory();
		return (data != null) ? data.toAbsolutePath().normalize() : null;
	}

	private void confirmBackups() {
		if (this.options.store().backup() instanceof DeferredBackup deferred) {
			deferred.confirm();
		}
	}

	private Set<File> files() {
		return Stream.of(this.options.store().dataDirectory(), this.options.store().walDirectory())
			.filter(Objects::nonNull)
			.flatMap((directory) -> Stream.ofNullable(directory.toFile().listFiles()).flatMap(Stream::of))
			.collect(Collectors.toSet());
	}

	/** Logs the leader again, since Spring Boot discards early log messages. */
	private static void logLeader(KvServer server) {
		// A server that is being reopened will log its leader itself.
		KvServerStatus status = ManagedServer.statusOf(server);
		if (status != null && status.members().size() > 1 && status.leaderId() != 0) {
			logger.info("The cluster has the leader " + Long.toHexString(status.leaderId()) + ", and this is member "
					+ Long.toHexString(status.memberId()));
		}
	}

	@Override
	public synchronized void close() {
		KvServer open = this.server;
		this.server = null;
		if (open != null) {
			// In a cluster, the restore is only complete once the cluster has formed.
			// Until then, the autopilot needs the snapshot, which it only uses if data is
			// missing.
			this.restored = this.database == null && open.options().store().restore() != null
					&& (open.cluster() == null || (this.fresh && ServerInternals.of(open).hasJoined()));
			this.managed.close();
		}
		if (this.database != null) {
			this.database.close();
		}
	}

}
