package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import com.google.common.base.Throwables;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.InvalidOptionException;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.etcd.internal.systemd.SystemdNotifier;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.extension.KvHttpApi;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.v2.internal.KvV2Api;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import static java.util.Objects.requireNonNull;

/**
 * Runs a server as a process: when either of them stops, so does the other.
 */
final class ServerProcess {

	private static final Logger logger = LoggerFactory.getLogger(ServerProcess.class);

	private static final String FAILED = "discovery failed";

	private static final String DATABASE_FAILED = "failed to open the database";

	private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

	private static final long JOIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private final FlagValues values;

	private final Map<String, String> environment;

	private @Nullable EtcdImport etcdImport;

	ServerProcess(FlagValues values, Map<String, String> environment) {
		this.values = values;
		this.environment = environment;
	}

	/**
	 * Starts the server.
	 * @return the server, which is closed by a signal
	 * @throws FatalException if it cannot start
	 */
	KvServer start() throws FatalException {
		KvServer server = DatabaseFlags.isUsed(this.values) ? openOnDatabase() : openInDirectory();
		Thread stop = new Thread(() -> stop(server), "kv-stop");
		Runtime.getRuntime().addShutdownHook(stop);
		listen(server);
		if (this.etcdImport != null) {
			this.etcdImport.complete();
		}
		return server;
	}

	private KvServer openOnDatabase() throws FatalException {
		try {
			KvServerOptions options = ServerOptions.of(this.values, null, null);
			return open(options,
					logger.atInfo().addKeyValue("database", requireNonNull(options.store().database()).location()));
		}
		catch (FlagException | RuntimeException ex) {
			throw failure(ex, DATABASE_FAILED, DATABASE_FAILED);
		}
	}

	private KvServer openInDirectory() throws FatalException {
		EtcdDirectories directories = EtcdDirectories.of(this.values);
		try {
			KvServer server = open(directories, directories.isInitialized());
			if (!this.values.bool(EtcdFlag.AUTOPILOT)) {
				directories.noteMember();
			}
			return server;
		}
		catch (FatalException ex) {
			if (this.etcdImport != null) {
				this.etcdImport.giveBack();
			}
			throw ex;
		}
	}

	/**
	 * Waits until a member has joined its cluster, for which it needs a majority. Then
	 * logs the messages that scripts and tests written for etcd wait for, and notifies
	 * systemd.
	 * @param server the running server
	 * @throws FatalException if the cluster needs another release
	 */
	void awaitReady(KvServer server) throws FatalException {
		while (!hasJoined(server)) {
			requireSupport(server);
			LockSupport.parkNanos(JOIN_PAUSE_NANOS);
		}
		requireSupport(server);
		List<EtcdUrl> http = this.values.urls(EtcdFlag.LISTEN_CLIENT_HTTP_URLS);
		this.values.urls(EtcdFlag.LISTEN_CLIENT_URLS)
			.forEach((url) -> reportReady(url, http.isEmpty() ? "grpc+http" : "grpc"));
		http.forEach((url) -> reportReady(url, "http"));
		notifySystemd();
	}

	/** An instance without data only learns the format level when there is a leader. */
	private static void requireSupport(KvServer server) throws FatalException {
		try {
			ServerInternals.of(server).requireMember();
		}
		catch (UnsupportedFormatException ex) {
			throw failure(ex, FAILED, FAILED);
		}
		catch (MembershipException ex) {
			// The server terminates the process, with an exit code that depends on the
			// reason.
		}
	}

	private KvServer open(EtcdDirectories directories, boolean initialized) throws FatalException {
		try {
			checkCluster(directories, initialized);
			Path database = directories.databaseOfEtcd();
			if (database != null) {
				this.etcdImport = EtcdImport.begin(directories);
			}
			return open(ServerOptions.of(this.values, directories, database),
					logger.atInfo()
						.addKeyValue("member-initialized", initialized)
						.addKeyValue("data-dir", directories.directory())
						.addKeyValue("member-dir", directories.member()));
		}
		catch (FlagException | RuntimeException ex) {
			throw failure(ex, FAILED, FAILED);
		}
	}

	private KvServer open(KvServerOptions options, LoggingEventBuilder location) {
		location.addKeyValue("etcd-version", options.version())
			.addKeyValue("java-version", Runtime.version())
			.addKeyValue("name", options.name())
			.addKeyValue("listen-peer-urls", EtcdUrl.texts(this.values.urls(EtcdFlag.LISTEN_PEER_URLS)))
			.addKeyValue("advertise-client-urls", options.advertisedUrls())
			.addKeyValue("listen-client-urls", EtcdUrl.texts(this.values.urls(EtcdFlag.LISTEN_CLIENT_URLS)))
			.addKeyValue("quota-backend-bytes", options.store().quotaBytes())
			.addKeyValue("snapshot-count", this.values.number(EtcdFlag.SNAPSHOT_COUNT))
			.addKeyValue("snapshot-catchup-entries", this.values.number(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES))
			.addKeyValue("v2-deprecation", "write-only")
			.log("starting an etcd server");
		if (Boolean.getBoolean("kv.etcd.unprepared")) {
			logger.info("There is no class archive for this JDK and directory. Run 'etcd prepare' to start faster");
		}
		if (this.values.number(EtcdFlag.BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES) > 0) {
			logger.info("Skipping defragmentation");
		}
		try {
			return KvServer.open(options);
		}
		catch (RuntimeException ex) {
			DatabaseFlags.closePool(options);
			throw ex;
		}
	}

	private void checkCluster(EtcdDirectories directories, boolean initialized) throws FlagException, FatalException {
		if (this.values.bool(EtcdFlag.AUTOPILOT)) {
			AutopilotFlags.prepare(this.values, directories);
			return;
		}
		boolean forced = this.values.bool(EtcdFlag.FORCE_NEW_CLUSTER);
		if (!initialized || directories.data().isWaiting()) {
			ClusterFlags.discover(this.values);
			ClusterFlags.check(this.values);
		}
		else if (directories.hasEtcdData() && (forced || !directories.belongsToRestoredCluster())) {
			ClusterFlags.requireStandalone(this.values);
			directories.requireStandalone(forced);
		}
	}

	/**
	 * Creates an exception with the message that etcd logs for all reasons. A failed
	 * restore gets a separate message, since etcd never restores at startup.
	 */
	private static FatalException failure(Exception reason, String withoutFile, String otherwise) {
		for (Throwable cause : Throwables.getCausalChain(reason)) {
			if (cause instanceof HistoryConflictException) {
				return new FatalException("conflict with the backups", "error", String.valueOf(reason.getMessage()));
			}
			if (cause instanceof RestoreException) {
				return new FatalException("restore failed", "error", String.valueOf(reason.getMessage()));
			}
			if (cause instanceof NoSuchFileException ex) {
				return new FatalException(withoutFile, "error", GoFiles.cannotOpen(ex.getFile(), ex));
			}
		}
		boolean invalidTokenOption = reason instanceof InvalidOptionException invalid
				&& Set.of("auth.token", "auth.tokenTimeToLive").contains(invalid.option());
		if (invalidTokenOption) {
			// As in etcd, the reason comes before the last line.
			logger.atWarn().addKeyValue("error", reason.getMessage()).log("problem loading the options for tokens");
		}
		return new FatalException(otherwise, "error",
				invalidTokenOption ? "auth: invalid auth options" : String.valueOf(reason.getMessage()));
	}

	private void listen(KvServer server) throws FatalException {
		KvConsole console;
		try {
			console = KvConsole.of(server.options(), ifSet(EtcdFlag.ENABLE_CONSOLE), ifSet(EtcdFlag.CONSOLE_READ_ONLY));
			List<KvHttpApi> apis = this.values.bool(EtcdFlag.ENABLE_V2)
					? List.of(KvV2Api.start(server, this.values.text(EtcdFlag.V2_PREFIX))) : List.of();
			ServerInternals.of(server)
				.setHttpModules(new HttpModules((console != null) ? console.webUi() : null, apis));
			server.listen();
		}
		catch (RuntimeException ex) {
			if (this.etcdImport != null && hasOneAddress()) {
				server.close();
				this.etcdImport.giveBack();
			}
			throw failure(ex, "listener failed", FAILED);
		}
		if (console != null) {
			logger.info(console.announcement(server));
		}
		this.values.urls(EtcdFlag.LISTEN_PEER_URLS)
			.forEach((url) -> logger.atInfo().addKeyValue("address", address(url)).log("serving peer traffic"));
		for (InetSocketAddress address : server.options().cluster().port().unprotectedAddresses()) {
			logger.atWarn()
				.addKeyValue("address", NetUtil.toSocketAddressString(address))
				.log("anyone who can connect to the peer port can read and change all data; "
						+ "use https with --peer-trusted-ca-file, or a firewall");
		}
	}

	private @Nullable Boolean ifSet(EtcdFlag flag) {
		return this.values.isSet(flag) ? this.values.bool(flag) : null;
	}

	/** With one listen address, a bind failure means that no client has written. */
	private boolean hasOneAddress() {
		return Stream.of(EtcdFlag.LISTEN_CLIENT_URLS, EtcdFlag.LISTEN_CLIENT_HTTP_URLS, EtcdFlag.LISTEN_METRICS_URLS)
			.mapToInt((flag) -> this.values.urls(flag).size())
			.sum() == 1;
	}

	/**
	 * Whether the other members know this member's name, and this member has the data
	 * that they had before this call. With autopilot, it must also be a voting member, so
	 * that a rolling update can proceed. An instance that is not meant to vote only needs
	 * to know a leader.
	 */
	private static boolean hasJoined(KvServer server) {
		KvClusterStatus cluster = server.cluster();
		if (cluster != null && cluster.role() != KvClusterStatus.Role.VOTER) {
			return cluster.role() == KvClusterStatus.Role.CLIENT && cluster.leaderId() != 0;
		}
		try {
			KvServerStatus status = server.status();
			if (status.leaderId() == 0 || !ServerInternals.of(server).hasJoined()) {
				return false;
			}
			if (status.members().size() > 1) {
				// A linearizable read waits until this member has caught up.
				server.store().get("joined", JOIN_TIMEOUT);
			}
			return true;
		}
		catch (KvException | IllegalStateException ex) {
			logger.debug("This member has not joined its cluster yet", ex);
			return false;
		}
	}

	private static void reportReady(EtcdUrl url, String traffic) {
		logger.info("ready to serve client requests");
		logger.atInfo()
			.addKeyValue("traffic", traffic)
			.addKeyValue("address", address(url))
			.log(url.isSecure() ? "serving client traffic securely"
					: "serving client traffic insecurely; this is strongly discouraged!");
	}

	private static String address(EtcdUrl url) {
		return url.isFile() ? url.file() : url.host();
	}

	private void notifySystemd() {
		String socket = this.environment.get(SystemdNotifier.VARIABLE);
		if (socket != null) {
			try {
				SystemdNotifier.send(socket);
				logger.info("successfully notified init daemon");
			}
			catch (IOException ex) {
				logger.error("failed to notify systemd for readiness", ex);
			}
		}
	}

	private static void stop(KvServer server) {
		String signal = ProcessExit.signal();
		if (signal != null) {
			logger.atInfo().addKeyValue("signal", signal).log("received signal; shutting down");
		}
		try {
			server.drain();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		server.close();
		DatabaseFlags.closePool(server.options());
		logger.info("closed etcd server");
		if (signal != null) {
			ProcessExit.endBy(signal);
		}
	}

}
