package dev.kvserver.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;

import dev.kvserver.testing.Ports;

import static dev.kvserver.comparison.Processes.HOST;

/** The columns of the tables. */
enum SetUp {

	/** One node, durable. */
	KV, KV_EXTERNAL, REDIS_SYNCED,

	/** One node, in memory. */
	KV_MEMORY, REDIS, HAZELCAST,

	/** Three instances of the application, and three nodes. */
	THREE_KV, THREE_REDIS_SYNCED, THREE_REDIS, THREE_HAZELCAST,

	/** Three instances and PostgreSQL, with and without KV Server. */
	DATABASE_KV, DATABASE_JDBC,

	/** The same with 2 ms added to each round trip. */
	DISTANT_KV, DISTANT_JDBC;

	private static final String SYNCED = "appendonly yes\nappendfsync always\n";

	static final String NO_PORT = "kv.server.listen.enabled=false";

	static final String SECRET = "kv.encryption.secret=" + UUID.randomUUID();

	/** The set-ups that are up at the same time. */
	static List<List<SetUp>> tables() {
		return List.of(List.of(THREE_KV, THREE_REDIS_SYNCED), List.of(KV, KV_EXTERNAL, REDIS_SYNCED),
				List.of(KV_MEMORY, REDIS, HAZELCAST), List.of(THREE_REDIS, THREE_HAZELCAST),
				List.of(DATABASE_KV, DATABASE_JDBC), List.of(DISTANT_KV, DISTANT_JDBC));
	}

	boolean isKvServer() {
		return name().contains("KV");
	}

	boolean isCluster() {
		return name().startsWith("THREE");
	}

	/** Clusters measure what instances contend for, and one node measures the rest. */
	boolean measures(Row row) {
		return switch (this) {
			case DATABASE_KV, DATABASE_JDBC, DISTANT_KV, DISTANT_JDBC ->
				EnumSet.of(Row.READ, Row.CLICK, Row.CHANGE, Row.VISITOR, Row.LOCK, Row.UPDATE, Row.COUNT).contains(row);
			default -> row.hasTotal() || (!isCluster() && row != Row.VISITOR && row != Row.LOCK);
		};
	}

	/** Starts the processes, and returns the instances that run the workloads. */
	List<Instance> start(Processes processes) throws Exception {
		return switch (this) {
			case KV -> List.of(processes.application("kv", NO_PORT, dataDirectory(processes)));
			case KV_MEMORY -> List.of(processes.application("kv", NO_PORT));
			case KV_EXTERNAL -> {
				String address = HOST + ":" + Ports.reserve();
				processes.application("kv", "kv.server.listen.addresses=" + address, SECRET, dataDirectory(processes))
					.ask("leads");
				yield List.of(processes.application("kv", "kv.server.mode=external", SECRET,
						"kv.client.endpoints=http://" + address));
			}
			case REDIS, REDIS_SYNCED -> List.of(processes.application("redis",
					"redis.uri=redis://" + HOST + ":" + processes.redis(false, (this == REDIS) ? "" : SYNCED)));
			case THREE_KV -> kvCluster(processes);
			case THREE_REDIS, THREE_REDIS_SYNCED -> redisCluster(processes, this == THREE_REDIS_SYNCED);
			case HAZELCAST -> hazelcast(processes, List.of(Ports.reserve()));
			case THREE_HAZELCAST -> hazelcast(processes, threePorts());
			case DATABASE_KV, DATABASE_JDBC -> withDatabase(processes, Duration.ZERO);
			case DISTANT_KV, DISTANT_JDBC -> withDatabase(processes, Duration.ofMillis(2));
		};
	}

	private List<Instance> withDatabase(Processes processes, Duration roundTrip) throws Exception {
		String url = processes.postgres(roundTrip);
		if (!isKvServer()) {
			JdbcBackend.createTables(url);
		}
		List<Instance> instances = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			instances.add(processes.application(isKvServer() ? "kv" : "jdbc", NO_PORT, SECRET,
					"spring.datasource.url=" + url));
		}
		return instances;
	}

	private static String dataDirectory(Processes processes) throws IOException {
		return "kv.server.store.data-dir=" + processes.newDirectory();
	}

	private static List<Integer> threePorts() {
		return List.of(Ports.reserve(), Ports.reserve(), Ports.reserve());
	}

	private static List<Instance> kvCluster(Processes processes) throws IOException {
		List<Integer> ports = threePorts();
		List<String> members = ports.stream().map((port) -> "m" + port + "=http://" + HOST + ":" + port).toList();
		List<Instance> instances = new ArrayList<>();
		for (int port : ports) {
			instances.add(processes.application("kv", NO_PORT, SECRET, dataDirectory(processes),
					"kv.cluster.name=m" + port, "kv.cluster.members=" + String.join(",", members)));
		}
		return instances;
	}

	/** Sentinels wait a second for the primary, as KV Server does for its leader. */
	private static List<Instance> redisCluster(Processes processes, boolean synced) throws IOException {
		String common = (synced ? SYNCED : "") + "repl-diskless-sync-delay 0\n";
		int primary = processes.redis(false, common);
		for (int i = 0; i < 2; i++) {
			processes.redis(false, common + "replicaof " + HOST + " " + primary);
		}
		StringJoiner uri = new StringJoiner(",", "redis.uri=redis-sentinel://", "#main");
		for (int i = 0; i < 3; i++) {
			uri.add(HOST + ":" + processes.redis(true, """
					sentinel monitor main %s %d 2
					sentinel down-after-milliseconds main 1000
					sentinel failover-timeout main 3000""".formatted(HOST, primary)));
		}
		List<Instance> instances = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			instances.add(processes.application("redis", uri.toString(), "redis.majority=" + synced));
		}
		return instances;
	}

	private static List<Instance> hazelcast(Processes processes, List<Integer> ports) throws IOException {
		String members = String.join(",", ports.stream().map((port) -> HOST + ":" + port).toList());
		List<Instance> instances = new ArrayList<>();
		for (int port : ports) {
			instances.add(processes.application("hazelcast", "hazelcast.port=" + port, "hazelcast.members=" + members));
		}
		return instances;
	}

}
