package dev.kvserver.etcd.internal.flags;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import dev.kvserver.v2.internal.KvV2Api;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.etcd.internal.flags.FlagGroup.AUTH;
import static dev.kvserver.etcd.internal.flags.FlagGroup.CLUSTERING;
import static dev.kvserver.etcd.internal.flags.FlagGroup.COMMAND;
import static dev.kvserver.etcd.internal.flags.FlagGroup.FEATURES;
import static dev.kvserver.etcd.internal.flags.FlagGroup.FILE;
import static dev.kvserver.etcd.internal.flags.FlagGroup.LOGGING;
import static dev.kvserver.etcd.internal.flags.FlagGroup.MEMBER;
import static dev.kvserver.etcd.internal.flags.FlagGroup.OWN;
import static dev.kvserver.etcd.internal.flags.FlagGroup.PROFILING;
import static dev.kvserver.etcd.internal.flags.FlagGroup.SECURITY;
import static dev.kvserver.etcd.internal.flags.FlagGroup.TRACING;
import static dev.kvserver.etcd.internal.flags.FlagGroup.UNSAFE;
import static dev.kvserver.etcd.internal.flags.FlagKind.BOOLEAN;
import static dev.kvserver.etcd.internal.flags.FlagKind.DURATION;
import static dev.kvserver.etcd.internal.flags.FlagKind.GATES;
import static dev.kvserver.etcd.internal.flags.FlagKind.INT;
import static dev.kvserver.etcd.internal.flags.FlagKind.INT64;
import static dev.kvserver.etcd.internal.flags.FlagKind.NAMES;
import static dev.kvserver.etcd.internal.flags.FlagKind.ORIGINS;
import static dev.kvserver.etcd.internal.flags.FlagKind.TEXT;
import static dev.kvserver.etcd.internal.flags.FlagKind.TEXTS;
import static dev.kvserver.etcd.internal.flags.FlagKind.UINT;
import static dev.kvserver.etcd.internal.flags.FlagKind.UINT32;
import static dev.kvserver.etcd.internal.flags.FlagKind.UINT64;
import static dev.kvserver.etcd.internal.flags.FlagKind.URLS;

/**
 * The flags of etcd 3.7, in the order of its help, and {@linkplain FlagGroup#OWN a few
 * more}. Each constant is named after its environment variable, without {@code ETCD_}.
 * This table only describes the flags; the command decides which option a flag sets.
 */
public enum EtcdFlag {

	CONFIG_FILE(COMMAND, TEXT, "", "Configuration file. If set, all other flags and variables are ignored."),
	VERSION(COMMAND, BOOLEAN, "false", "Print the version and exit."),
	NAME(MEMBER, TEXT, "default", "Name of this member."),
	DATA_DIR(MEMBER, TEXT, "", "Data directory. The default is the name of the member followed by '.etcd'."),
	WAL_DIR(MEMBER, TEXT, "", "Directory of the write-ahead log. The default is in the data directory."),
	SNAPSHOT_COUNT(MEMBER, UINT64, "10000",
			"Number of writes after which the database is flushed. A start replays at most about that many."),
	HEARTBEAT_INTERVAL(MEMBER, UINT, "100", "Time between heartbeats of the leader in milliseconds."),
	ELECTION_TIMEOUT(MEMBER, UINT, "1000", "Time without a heartbeat after which an election starts, in milliseconds."),
	INITIAL_ELECTION_TICK_ADVANCE(MEMBER, BOOLEAN, "true", "Whether the first election starts early."),
	LISTEN_PEER_URLS(MEMBER, URLS, "http://localhost:2380", "URLs to listen on for other members."),
	LISTEN_CLIENT_URLS(MEMBER, URLS, "http://localhost:2379",
			"URLs to listen on for clients. With --listen-client-http-urls, they only accept gRPC."),
	LISTEN_CLIENT_HTTP_URLS(MEMBER, URLS, "", "URLs to listen on for HTTP clients, without gRPC."),
	MAX_SNAPSHOTS(MEMBER, UINT, "5", "Maximum number of snapshot files to keep."),
	MAX_WALS(MEMBER, UINT, "5", "Maximum number of log files to keep; 0 for no limit."),
	MEMORY_MLOCK(MEMBER, BOOLEAN, "false", "Whether to lock the database in memory."),
	QUOTA_BACKEND_BYTES(MEMBER, INT64, "0",
			"Size of the data in bytes above which writes are rejected; 0 for 2 GiB, negative for no limit. "
					+ "On a database, 0 keeps the last quota, at first 44 MiB."),
	BACKEND_BBOLT_FREELIST_TYPE(MEMBER, TEXT, "", "Representation of free pages: array or map."),
	BACKEND_BATCH_INTERVAL(MEMBER, DURATION, "0s", "Maximum time between commits of the database."),
	BACKEND_BATCH_LIMIT(MEMBER, INT, "0", "Maximum number of writes between commits of the database."),
	MAX_TXN_OPS(MEMBER, UINT, "128", "Maximum number of operations in a transaction."),
	MAX_REQUEST_BYTES(MEMBER, UINT, "1572864", "Maximum size of a request in bytes."),
	MAX_CONCURRENT_STREAMS(MEMBER, UINT32, "4294967295", "Maximum number of concurrent calls on a connection."),
	GRPC_KEEPALIVE_MIN_TIME(MEMBER, DURATION, "5s", "Minimum interval between pings of a client."),
	GRPC_KEEPALIVE_INTERVAL(MEMBER, DURATION, "2h", "Idle time after which the server pings a client; 0 for never."),
	GRPC_KEEPALIVE_TIMEOUT(MEMBER, DURATION, "20s",
			"Time after which a connection without a response to the ping is closed; 0 for never."),
	SOCKET_REUSE_PORT(MEMBER, BOOLEAN, "false",
			"Whether to set SO_REUSEPORT, so that other processes can use the same port."),
	SOCKET_REUSE_ADDRESS(MEMBER, BOOLEAN, "false",
			"Whether to set SO_REUSEADDR, so that the port can be reused immediately."),
	ENABLE_GRPC_GATEWAY(MEMBER, BOOLEAN, "true", "Whether to enable the JSON gateway."),
	RAFT_READ_TIMEOUT(MEMBER, DURATION, "5s", "Read timeout of connections to other members."),
	RAFT_WRITE_TIMEOUT(MEMBER, DURATION, "5s", "Write timeout of connections to other members."),
	FEATURE_GATES(MEMBER, GATES, "", "Comma-separated list of features to enable or disable:"),
	INITIAL_ADVERTISE_PEER_URLS(CLUSTERING, URLS, "http://localhost:2380",
			"Peer URLs of this member to advertise. The ids of the cluster and the member are derived from them."),
	INITIAL_CLUSTER(CLUSTERING, TEXT, "default=http://localhost:2380",
			"Comma-separated list of the members of a new cluster, including this one, as name=URL."),
	INITIAL_CLUSTER_STATE(CLUSTERING, TEXT, "new", "Whether the cluster is 'new' or 'existing'."),
	INITIAL_CLUSTER_TOKEN(CLUSTERING, TEXT, "etcd-cluster",
			"Token that distinguishes this cluster from others with the same URLs."),
	ADVERTISE_CLIENT_URLS(CLUSTERING, URLS, "http://localhost:2379", "Client URLs of this member to advertise."),
	DISCOVERY_TOKEN(CLUSTERING, TEXT, "", "Token of the cluster in a discovery service."),
	DISCOVERY_ENDPOINTS(CLUSTERING, NAMES, "", "Endpoints of a discovery service, which is another cluster."),
	DISCOVERY_DIAL_TIMEOUT(CLUSTERING, DURATION, "2s", "Timeout for connecting to the discovery service."),
	DISCOVERY_REQUEST_TIMEOUT(CLUSTERING, DURATION, "5s", "Timeout for requests to the discovery service."),
	DISCOVERY_KEEPALIVE_TIME(CLUSTERING, DURATION, "2s", "Interval between pings to the discovery service."),
	DISCOVERY_KEEPALIVE_TIMEOUT(CLUSTERING, DURATION, "6s", "Timeout for the response to such a ping."),
	DISCOVERY_INSECURE_TRANSPORT(CLUSTERING, BOOLEAN, "true",
			"Whether to connect to the discovery service without TLS."),
	DISCOVERY_INSECURE_SKIP_TLS_VERIFY(CLUSTERING, BOOLEAN, "false",
			"Whether to accept any certificate of the discovery service."),
	DISCOVERY_CERT(CLUSTERING, TEXT, "", "Client certificate file for the discovery service."),
	DISCOVERY_KEY(CLUSTERING, TEXT, "", "Client key file for the discovery service."),
	DISCOVERY_CACERT(CLUSTERING, TEXT, "", "File with the trusted CA certificates for the discovery service."),
	DISCOVERY_USER(CLUSTERING, TEXT, "",
			"User name for the discovery service, optionally with a password as name:password."),
	DISCOVERY_PASSWORD(CLUSTERING, TEXT, "", "Password for the discovery service."),
	DISCOVERY_FALLBACK(CLUSTERING, TEXT, "exit", "Behavior if discovery fails. Only 'exit' is supported."),
	DISCOVERY_SRV(CLUSTERING, TEXT, "", "DNS domain with SRV records of the members."),
	DISCOVERY_SRV_NAME(CLUSTERING, TEXT, "", "Suffix of the service name in these records."),
	STRICT_RECONFIG_CHECK(CLUSTERING, BOOLEAN, "true",
			"Whether to reject membership changes that would cause a loss of quorum."),
	PRE_VOTE(CLUSTERING, BOOLEAN, "true",
			"Whether to run an additional election phase, so that a rejoining member does not disrupt the cluster."),
	AUTO_COMPACTION_RETENTION(CLUSTERING, TEXT, "0",
			"History to keep in automatic compactions; 0 disables them. "
					+ "With --database-url or --enable-v2, they are enabled unless this flag is set to 0."),
	AUTO_COMPACTION_MODE(CLUSTERING, TEXT, "periodic",
			"Type of the retention: 'periodic' for a duration (in hours without a unit), 'revision' for a number."),
	V2_DEPRECATION(CLUSTERING, NAMES, "write-only", "Stage of the removal of the v2 store."),
	CERT_FILE(SECURITY, TEXT, "", "Server certificate file for clients."),
	KEY_FILE(SECURITY, TEXT, "", "Server key file for clients."),
	CLIENT_CERT_AUTH(SECURITY, BOOLEAN, "false", "Whether to require client certificates."),
	CLIENT_CERT_FILE(SECURITY, TEXT, "", "Client certificate file for connections that the server opens."),
	CLIENT_KEY_FILE(SECURITY, TEXT, "", "Client key file for connections that the server opens."),
	CLIENT_CRL_FILE(SECURITY, TEXT, "", "Certificate revocation list for clients."),
	CLIENT_CERT_ALLOWED_CN(FILE, TEXTS, "", "Allowed common names of client certificates. Only in the file."),
	CLIENT_CERT_ALLOWED_HOSTNAME(SECURITY, TEXTS, "", "Allowed host names of client certificates."),
	TRUSTED_CA_FILE(SECURITY, TEXT, "", "File with the trusted CA certificates for clients."),
	AUTO_TLS(SECURITY, BOOLEAN, "false", "Whether to generate a self-signed certificate for clients."),
	PEER_CERT_FILE(SECURITY, TEXT, "", "Server certificate file for other members."),
	PEER_KEY_FILE(SECURITY, TEXT, "", "Server key file for other members."),
	PEER_CLIENT_CERT_AUTH(SECURITY, BOOLEAN, "false", "Whether to require certificates of other members."),
	PEER_CLIENT_CERT_FILE(SECURITY, TEXT, "", "Client certificate file for connections to other members."),
	PEER_CLIENT_KEY_FILE(SECURITY, TEXT, "", "Client key file for connections to other members."),
	PEER_TRUSTED_CA_FILE(SECURITY, TEXT, "", "File with the trusted CA certificates for other members."),
	PEER_CERT_ALLOWED_CN(SECURITY, TEXTS, "", "Allowed common names of the certificates of other members."),
	PEER_CERT_ALLOWED_HOSTNAME(SECURITY, TEXTS, "", "Allowed host names of the certificates of other members."),
	PEER_AUTO_TLS(SECURITY, BOOLEAN, "false", "Whether to generate a self-signed certificate for other members."),
	SELF_SIGNED_CERT_VALIDITY(SECURITY, UINT, "1", "Validity of generated certificates in years."),
	PEER_CRL_FILE(SECURITY, TEXT, "", "Certificate revocation list for other members."),
	CIPHER_SUITES(SECURITY, TEXTS, "", "Comma-separated list of cipher suites for TLS 1.2, with Go's names."),
	CORS(SECURITY, ORIGINS, "", "Comma-separated list of other origins whose web pages may send requests; * for all."),
	HOST_WHITELIST(SECURITY, NAMES, "*",
			"Comma-separated list of accepted host names in HTTP requests without TLS; * for all."),
	TLS_MIN_VERSION(SECURITY, TEXT, "TLS1.2", "Minimum TLS version: TLS1.2 or TLS1.3."),
	TLS_MAX_VERSION(SECURITY, TEXT, "", "Maximum TLS version. The default is the highest supported one."),
	AUTH_TOKEN(AUTH, TEXT, "simple", "Type of auth tokens: 'simple', or 'jwt' with options."),
	BCRYPT_COST(AUTH, UINT, "10", "Cost of the bcrypt password hashes, from 4 to 31."),
	AUTH_TOKEN_TTL(AUTH, UINT, "300", "Time after which an unused simple token expires, in seconds."),
	ENABLE_PPROF(PROFILING, BOOLEAN, "false", "Whether to serve Go's profiles under /debug/pprof/."),
	METRICS(PROFILING, TEXT, "basic", "Level of detail of the metrics: 'basic', or 'extensive' with call durations."),
	LISTEN_METRICS_URLS(PROFILING, URLS, "", "Additional URLs to listen on for metrics and health checks."),
	LOGGER(LOGGING, TEXT, "zap", "Type of the logger. Only 'zap' is supported."),
	LOG_OUTPUTS(LOGGING, NAMES, "default",
			"Comma-separated list of outputs: 'stdout', 'stderr' or 'default', 'systemd/journal', or files."),
	LOG_LEVEL(LOGGING, TEXT, "info", "Log level: debug, info, warn, error, panic or fatal."),
	LOG_FORMAT(LOGGING, TEXT, "json", "Format of the log: 'json' or 'console'."),
	ENABLE_LOG_ROTATION(LOGGING, BOOLEAN, "false", "Whether to rotate log files."),
	LOG_ROTATION_CONFIG_JSON(LOGGING, TEXT,
			"{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}",
			"Maximum size of a log file in MB, and maximum age in days and number of old files; 0 for no limit."),
	WARNING_UNARY_REQUEST_DURATION(LOGGING, DURATION, "300ms", "Duration of a request above which it is logged."),
	ENABLE_DISTRIBUTED_TRACING(TRACING, BOOLEAN, "false", "Whether to trace requests."),
	DISTRIBUTED_TRACING_ADDRESS(TRACING, TEXT, "localhost:4317", "Address of the collector."),
	DISTRIBUTED_TRACING_SERVICE_NAME(TRACING, TEXT, "etcd", "Service name in traces."),
	DISTRIBUTED_TRACING_INSTANCE_ID(TRACING, TEXT, "", "Instance id in traces."),
	DISTRIBUTED_TRACING_SAMPLING_RATE(TRACING, INT, "0", "Number of traced requests per million."),
	CORRUPT_CHECK_TIME(FEATURES, DURATION, "0s", "Interval between comparisons of the members' data."),
	COMPACT_HASH_CHECK_TIME(FEATURES, DURATION, "1m",
			"Interval between comparisons of the members' compaction hashes."),
	COMPACTION_BATCH_LIMIT(FEATURES, INT, "1000",
			"Maximum number of revisions that a compaction removes in one batch."),
	PEER_SKIP_CLIENT_SAN_VERIFICATION(FEATURES, BOOLEAN, "false",
			"Whether to accept certificates of other members that are not for their addresses."),
	WATCH_PROGRESS_NOTIFY_INTERVAL(FEATURES, DURATION, "10m",
			"Interval between progress notifications of idle watches."),
	WARNING_APPLY_DURATION(FEATURES, DURATION, "100ms", "Duration of applying a request above which it is logged."),
	BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES(FEATURES, UINT, "0",
			"Free space in MB above which the database is defragmented at the start."),
	MAX_LEARNERS(FEATURES, INT, "1", "Maximum number of learners."),
	COMPACTION_SLEEP_INTERVAL(FEATURES, DURATION, "0s", "Pause between two batches of a compaction; 0 for 10ms."),
	DOWNGRADE_CHECK_TIME(FEATURES, DURATION, "5s", "Interval between checks of the progress of a downgrade."),
	SNAPSHOT_CATCHUP_ENTRIES(FEATURES, UINT64, "5000",
			"Number of log entries to keep for slow members. If not set, up to 500000 are kept."),
	AUTOPILOT(OWN, BOOLEAN, "false",
			"Whether the cluster replaces lost members and follows --initial-cluster and --cluster-size by itself."),

	CLUSTER_SIZE(OWN, UINT, "0",
			"With --autopilot, how many of --initial-cluster vote, from the first one; 0 for all. Others are clients."),

	DATABASE_URL(OWN, TEXT, "",
			"JDBC URL of a database with the data, which any number of instances share without a directory or peers."),

	DATABASE_USER(OWN, TEXT, "", "User of that database."),

	DATABASE_PASSWORD(OWN, TEXT, "", "Password of that user. Prefer the variable, since others can see arguments."),

	DATABASE_TABLE_PREFIX(OWN, TEXT, "kv_", "Beginning of the names of the tables, possibly with a schema."),

	DATABASE_INITIALIZE_SCHEMA(OWN, BOOLEAN, "true", "Whether to create missing tables."),

	DATABASE_MIN_REVISION(OWN, UINT64, "0",
			"Revision to which a lower one is raised, after the database was restored while no instance ran."),
	DATABASE_COPY_DIR(OWN, TEXT, "",
			"Directory for a disposable copy of the values, which then take no heap. It must have no other files."),

	DATABASE_KEY_QUOTA_BYTES(OWN, UINT64, "0",
			"Part of the quota for the data without its values, which a copy leaves in the heap; 0 keeps the last."),

	RESTORE_FROM(OWN, TEXT, "", "With --autopilot or --database-url, a snapshot to restore if there is no data."),

	RESTORE_BUMP_REVISION(OWN, UINT64, "0",
			"How much to increase the revision of that snapshot. Unless it is 0, the history is compacted."),

	DISCARD_HISTORY(OWN, TEXT, "", "Writes to give up where two copies have diverged, by the names in the log."),

	MAX_FORMAT_LEVEL(OWN, UINT, "0", "Highest format level that the cluster may activate; 0 for no limit."),

	BACKUP_LOCATION(OWN, TEXT, "",
			"Where to keep continuous backups: file:/directory, or s3://bucket/prefix[?endpoint=URL&region=NAME]."),

	BACKUP_INTERVAL(OWN, DURATION, "10s", "Longest time until a change is in the backups, while their location works."),

	BACKUP_SNAPSHOT_INTERVAL(OWN, DURATION, "1h", "Interval between snapshots in the backups, if there were changes."),

	BACKUP_VERIFY_INTERVAL(OWN, DURATION, "6h", "Interval between comparisons of a restored backup with the data."),

	BACKUP_RETENTION(OWN, DURATION, "168h", "How far back any moment can be restored."),

	BACKUP_KEY_FILE(OWN, TEXT, "",
			"File with keys for backups from 'openssl rand -base64 32', one per line. The first one encrypts."),

	BACKUP_RESTORE(OWN, TEXT, "never",
			"When to start with the newest backup: never, if-empty, or read-only, which also makes no backups."),

	PEER_SECRET_FILE(OWN, TEXT, "", "File with a secret of all members, for mutual TLS without certificates."),

	PEER_PREVIOUS_SECRET_FILE(OWN, TEXT, "", "File with the former secret, which is accepted while it is replaced."),

	TLS_PROVIDER(OWN, TEXT, "jdk",
			"TLS implementation for clients: jdk, or openssl for BoringSSL, which ignores Java's security settings."),

	ENABLE_CONSOLE(OWN, BOOLEAN, "true",
			"Whether to serve the console at /console/. Unless set, it needs the gateway, "
					+ "and HTTP only on loopback addresses."),

	CONSOLE_READ_ONLY(OWN, BOOLEAN, "false",
			"Whether the console refuses changes. Unless set, it does if HTTP is served on other addresses."),

	ENABLE_V2(OWN, BOOLEAN, "false", "Whether to serve the v2 API of etcd 3.5 and earlier, on top of the v3 store."),

	V2_PREFIX(OWN, TEXT, KvV2Api.DEFAULT_PREFIX, "Prefix of the keys that hold the data of the v2 API."),

	MEMORY_BYTES(OWN, UINT64, "0",
			"Heap in bytes from which all limits of memory are derived; 0 for about seven eighths of the heap."),

	FORCE_NEW_CLUSTER(UNSAFE, BOOLEAN, "false",
			"Whether to remove all other members at the start. "
					+ "With --autopilot, the name of the member that continues after the majority was lost."),
	UNSAFE_NO_FSYNC(UNSAFE, BOOLEAN, "false",
			"Whether to acknowledge writes before they are synced to disk. A power failure can lose them.");

	private static final String PREFIX = "ETCD_";

	private static final List<String> V2_STAGES = List.of("write-only", "write-only-skip-check", "write-only-drop-data",
			"gone");

	private static final Map<String, EtcdFlag> BY_NAME = new HashMap<>();

	static {
		for (EtcdFlag flag : values()) {
			if (flag.group != FlagGroup.FILE) {
				BY_NAME.put(flag.flagName, flag);
			}
		}
	}

	private final String flagName;

	private final FlagGroup group;

	private final FlagKind kind;

	private final String defaultText;

	private final String description;

	EtcdFlag(FlagGroup group, FlagKind kind, String defaultText, String description) {
		this.flagName = name().toLowerCase(Locale.ROOT).replace('_', '-');
		this.group = group;
		this.kind = kind;
		this.defaultText = defaultText;
		this.description = description;
	}

	/**
	 * Finds a flag by its name.
	 * @param name the name without leading dashes
	 * @return the flag, or {@code null} if there is none
	 */
	public static @Nullable EtcdFlag of(String name) {
		return BY_NAME.get(name);
	}

	/**
	 * The name on the command line.
	 * @return the name without leading dashes
	 */
	public String flagName() {
		return this.flagName;
	}

	/**
	 * The environment variable with the same meaning.
	 * @return the name of the variable
	 */
	public String variable() {
		return PREFIX + name();
	}

	/** The section of the help that describes the flag. */
	public FlagGroup group() {
		return this.group;
	}

	/** The type and syntax of its values. */
	public FlagKind kind() {
		return this.kind;
	}

	/**
	 * The default value.
	 * @return the value in the syntax of the command line
	 */
	public String defaultText() {
		return this.defaultText;
	}

	/**
	 * The description for the help.
	 * @return one or more sentences
	 */
	public String description() {
		return this.description;
	}

	/** Whether an empty text leaves the flag unset, wherever it is given. */
	boolean isDefaultIfEmpty() {
		return this == AUTH_TOKEN || this == AUTO_COMPACTION_RETENTION || this == LOG_LEVEL || this == LOG_OUTPUTS;
	}

	/**
	 * The warning that etcd logs if a deprecated flag is set.
	 * @return the warning, or {@code null} if the flag is not deprecated
	 */
	public @Nullable String deprecation() {
		return switch (this) {
			case MAX_SNAPSHOTS -> "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.";
			case V2_DEPRECATION -> "--v2-deprecation is deprecated and scheduled for removal in v3.8. "
					+ "The default value is enforced, ignoring user input.";
			default -> null;
		};
	}

	/**
	 * Parses a value.
	 * @param text the value on the command line or in the environment variable
	 * @return the value, of the type of the flag's {@linkplain FlagKind kind}
	 * @throws FlagException if etcd rejects the value when it parses it. Other invalid
	 * values are only detected when they are used
	 */
	public Object read(String text) throws FlagException {
		Object value = parse(text);
		switch (this) {
			case INITIAL_CLUSTER_STATE -> requireOneOf(Set.of("new", "existing"), text);
			case DISCOVERY_FALLBACK -> requireOneOf(Set.of("exit", "proxy"), text);
			case V2_DEPRECATION -> {
				for (String word : text.split(",", -1)) {
					if (!V2_STAGES.contains(word)) {
						throw new FlagException("invalid value " + GoText.quote(word));
					}
				}
			}
			default -> {
			}
		}
		return value;
	}

	private Object parse(String text) throws FlagException {
		try {
			return this.kind.read(text);
		}
		catch (FlagException ex) {
			// Go has no unit for days, and its message does not say so.
			throw (this.group == OWN && this.kind == DURATION)
					? new FlagException("expected a duration in ms, s, m or h, such as " + this.defaultText) : ex;
		}
	}

	private static void requireOneOf(Set<String> allowed, String text) throws FlagException {
		if (!allowed.contains(text)) {
			throw new FlagException("invalid value");
		}
	}

}
