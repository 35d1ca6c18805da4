package dev.kvserver.spring.boot.autoconfigure.environment;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

import dev.kvserver.server.flags.EtcdFlag;
import dev.kvserver.server.flags.FeatureGates;
import dev.kvserver.server.flags.GoDuration;
import org.jspecify.annotations.Nullable;

/** Maps etcd's flags (etcd-contract sections 6.2 to 6.7) to properties. */
final class FlagProperties {

	private static final long STREAMS_UNLIMITED = 4_294_967_295L;

	private static final Map<EtcdFlag, String> PROPERTIES = new EnumMap<>(EtcdFlag.class);

	/** The defaults of etcd that a value of 0 selects. */
	private static final Map<EtcdFlag, String> ZEROS = Map.of(EtcdFlag.QUOTA_BACKEND_BYTES, "2GB",
			EtcdFlag.BACKEND_BATCH_INTERVAL, "100ms", EtcdFlag.BACKEND_BATCH_LIMIT, "10000", EtcdFlag.SNAPSHOT_COUNT,
			"10000", EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES, "500000", EtcdFlag.COMPACTION_SLEEP_INTERVAL, "10ms");

	static {
		add(EtcdFlag.NAME, "name");
		addOfCluster(EtcdFlag.LISTEN_PEER_URLS, "listen-addresses");
		addOfCluster(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, "peer-urls");
		addOfCluster(EtcdFlag.INITIAL_CLUSTER, "members");
		addOfCluster(EtcdFlag.DISCOVERY_SRV, "discovery-srv");
		addOfCluster(EtcdFlag.DISCOVERY_SRV_NAME, "discovery-srv-name");
		addOfCluster(EtcdFlag.INITIAL_CLUSTER_STATE, "state");
		addOfCluster(EtcdFlag.INITIAL_CLUSTER_TOKEN, "token");
		addOfCluster(EtcdFlag.ELECTION_TIMEOUT, "election-timeout");
		addOfCluster(EtcdFlag.HEARTBEAT_INTERVAL, "heartbeat-interval");
		addOfCluster(EtcdFlag.STRICT_RECONFIG_CHECK, "strict-reconfig-check");
		addOfCluster(EtcdFlag.MAX_LEARNERS, "max-learners");
		addOfCluster(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES, "catch-up-entries");
		addOfCluster(EtcdFlag.CORRUPT_CHECK_TIME, "corrupt-check-interval");
		addOfCluster(EtcdFlag.FORCE_NEW_CLUSTER, "force-new-cluster");
		add(EtcdFlag.DATA_DIR, "store.data-dir");
		add(EtcdFlag.WAL_DIR, "store.wal-dir");
		add(EtcdFlag.LISTEN_CLIENT_URLS, "listen.addresses");
		add(EtcdFlag.LISTEN_CLIENT_HTTP_URLS, "listen.http-addresses");
		add(EtcdFlag.LISTEN_METRICS_URLS, "listen.metrics-addresses");
		add(EtcdFlag.ADVERTISE_CLIENT_URLS, "listen.advertise");
		add(EtcdFlag.SOCKET_REUSE_PORT, "listen.reuse-port");
		add(EtcdFlag.SOCKET_REUSE_ADDRESS, "listen.reuse-address");
		add(EtcdFlag.MAX_REQUEST_BYTES, "grpc.max-request-size");
		add(EtcdFlag.MAX_CONCURRENT_STREAMS, "grpc.max-concurrent-streams");
		add(EtcdFlag.MAX_TXN_OPS, "grpc.max-txn-ops");
		add(EtcdFlag.GRPC_KEEPALIVE_MIN_TIME, "grpc.keepalive.min-time");
		add(EtcdFlag.GRPC_KEEPALIVE_INTERVAL, "grpc.keepalive.interval");
		add(EtcdFlag.GRPC_KEEPALIVE_TIMEOUT, "grpc.keepalive.timeout");
		add(EtcdFlag.ENABLE_GRPC_GATEWAY, "http.gateway");
		add(EtcdFlag.METRICS, "http.metrics");
		add(EtcdFlag.ENABLE_PPROF, "http.pprof");
		add(EtcdFlag.CORS, "http.cors");
		add(EtcdFlag.HOST_WHITELIST, "http.host-whitelist");
		add(EtcdFlag.QUOTA_BACKEND_BYTES, "store.quota");
		add(EtcdFlag.BACKEND_BATCH_INTERVAL, "store.batch-interval");
		add(EtcdFlag.BACKEND_BATCH_LIMIT, "store.batch-limit");
		add(EtcdFlag.UNSAFE_NO_FSYNC, "store.fsync");
		add(EtcdFlag.SNAPSHOT_COUNT, "snapshot.count");
		add(EtcdFlag.MAX_WALS, "snapshot.max-wals");
		add(EtcdFlag.AUTO_COMPACTION_MODE, "compaction.mode");
		add(EtcdFlag.AUTO_COMPACTION_RETENTION, "compaction.retention");
		add(EtcdFlag.COMPACTION_BATCH_LIMIT, "compaction.batch-limit");
		add(EtcdFlag.COMPACTION_SLEEP_INTERVAL, "compaction.sleep-interval");
		add(EtcdFlag.WATCH_PROGRESS_NOTIFY_INTERVAL, "watch.progress-notify-interval");
		add(EtcdFlag.WARNING_APPLY_DURATION, "warnings.apply-duration");
		add(EtcdFlag.WARNING_UNARY_REQUEST_DURATION, "warnings.request-duration");
		add(EtcdFlag.AUTH_TOKEN, "auth.token");
		add(EtcdFlag.AUTH_TOKEN_TTL, "auth.token-ttl");
		add(EtcdFlag.BCRYPT_COST, "auth.bcrypt-cost");
		add(EtcdFlag.AUTO_TLS, "tls.auto");
		add(EtcdFlag.CLIENT_CERT_AUTH, "tls.client-auth");
		add(EtcdFlag.CLIENT_CRL_FILE, "tls.crl");
		add(EtcdFlag.CLIENT_CERT_ALLOWED_CN, "tls.allowed-cn");
		add(EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME, "tls.allowed-hostnames");
		add(EtcdFlag.CIPHER_SUITES, "tls.ciphers");
		add(EtcdFlag.TLS_MIN_VERSION, "tls.min-version");
		add(EtcdFlag.TLS_MAX_VERSION, "tls.max-version");
		addOfCluster(EtcdFlag.PEER_AUTO_TLS, "tls.auto");
		addOfCluster(EtcdFlag.PEER_CLIENT_CERT_AUTH, "tls.client-auth");
		addOfCluster(EtcdFlag.PEER_CRL_FILE, "tls.crl");
		addOfCluster(EtcdFlag.PEER_CERT_ALLOWED_CN, "tls.allowed-cn");
		addOfCluster(EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME, "tls.allowed-hostnames");
		PROPERTIES.put(EtcdFlag.LOG_LEVEL, "logging.level.root");
	}

	private FlagProperties() {
	}

	private static void add(EtcdFlag flag, String property) {
		PROPERTIES.put(flag, "kv.server." + property);
	}

	private static void addOfCluster(EtcdFlag flag, String property) {
		PROPERTIES.put(flag, "kv.cluster." + property);
	}

	/** Returns all properties by flag, except for those of feature gates. */
	static Map<EtcdFlag, String> all() {
		return Map.copyOf(PROPERTIES);
	}

	/**
	 * Returns the property of a flag.
	 * @param flag the flag
	 * @return the property, or {@code null} if there is none
	 */
	static @Nullable String of(EtcdFlag flag) {
		return PROPERTIES.get(flag);
	}

	/**
	 * Converts the value of a flag.
	 * @param flag a flag with a property
	 * @param value its value, of the type of the flag's kind
	 * @return the value of the property
	 * @throws IllegalArgumentException if the value is invalid
	 */
	static String valueOf(EtcdFlag flag, Object value) {
		String zero = ZEROS.get(flag);
		if (zero != null && (value.equals(0L) || value.equals(Duration.ZERO))) {
			return zero;
		}
		return switch (flag) {
			case MAX_REQUEST_BYTES, QUOTA_BACKEND_BYTES -> value + "B";
			case MAX_CONCURRENT_STREAMS -> value.equals(STREAMS_UNLIMITED) ? "0" : value.toString();
			case AUTH_TOKEN_TTL -> value + "s";
			case ELECTION_TIMEOUT, HEARTBEAT_INTERVAL -> value + "ms";
			// Spring Boot does not read durations with several units.
			case AUTO_COMPACTION_RETENTION ->
				value.toString().matches("\\d*") ? value.toString() : GoDuration.parse(value.toString()).toString();
			case CLIENT_CERT_AUTH, PEER_CLIENT_CERT_AUTH -> value.equals(true) ? "require" : "none";
			case UNSAFE_NO_FSYNC -> value.equals(true) ? "never" : "always";
			case LOG_LEVEL -> level(value.toString());
			case CORS -> ((Collection<?>) value).isEmpty() ? "*" : joined(value);
			default -> joined(value);
		};
	}

	private static String joined(Object value) {
		return (value instanceof Collection<?> values)
				? values.stream().map(Object::toString).collect(Collectors.joining(",")) : value.toString();
	}

	private static String level(String value) {
		return switch (value) {
			case "debug" -> "DEBUG";
			case "info" -> "INFO";
			case "warn" -> "WARN";
			case "error" -> "ERROR";
			case "dpanic", "panic", "fatal" -> "FATAL";
			default -> throw new IllegalArgumentException("Should be debug, info, warn, error, panic or fatal");
		};
	}

	/** Returns the properties of the feature gates that are set. */
	static Map<String, String> gates(FeatureGates gates) {
		return Map
			.of(FeatureGates.LEASE_CHECKPOINT, "kv.server.lease.checkpoint", FeatureGates.LEASE_CHECKPOINT_PERSIST,
					"kv.server.lease.checkpoint-persist", FeatureGates.INITIAL_CORRUPT_CHECK,
					"kv.cluster.initial-corrupt-check")
			.entrySet()
			.stream()
			.filter((gate) -> gates.given(gate.getKey()) != null)
			.collect(Collectors.toMap(Map.Entry::getValue, (gate) -> String.valueOf(gates.given(gate.getKey()))));
	}

}
