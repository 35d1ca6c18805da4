package dev.kvserver.comparison;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;

import dev.kvserver.testing.Ports;

import static dev.kvserver.comparison.Processes.HOST;

/** The columns of the tables. */
enum SetUp {

	/** One node, durable. */
	KV, KV_EXTERNAL, REDIS,

	/** The same, with a listener for sessions. */
	LISTENERS_KV, LISTENERS_REDIS,

	/** One node, in memory. */
	HAZELCAST,

	/** Three instances of the application, and three nodes. */
	THREE_KV, THREE_REDIS, THREE_ETCD,

	/** One instance and PostgreSQL, with and without KV Server. */
	POSTGRES_KV, POSTGRES_JDBC,

	/** The same, with a job. */
	JOBS_KV, JOBS_JDBC,

	/** Three instances and PostgreSQL. */
	DATABASE_KV, DATABASE_JDBC,

	/** The same, with 1 ms added to each round trip to PostgreSQL. */
	DELAYED_KV, DELAYED_JDBC,

	/** The same, with 3 ms added to each commit as well. */
	CLOUD_KV, CLOUD_JDBC;

	/** PostgreSQL sleeps before each sync, which concurrent commits still share. */
	private static final String[] SLOW_COMMITS = { "commit_delay=3000", "commit_siblings=0" };

	private static final String SYNCED = "appendonly yes\nappendfsync always\n";

	private static final String STANDALONE = "kv.server.mode=standalone";

	static final String NO_PORT = "kv.server.listen.enabled=false";

	static final String SECRET = "kv.encryption.secret=" + UUID.randomUUID();

	/** Starts the processes, and returns the instances that run the workloads. */
	List<Instance> start(Processes processes) throws Exception {
		return switch (this) {
			case KV -> oneNode(processes, "kv");
			case LISTENERS_KV -> oneNode(processes, "kv,listeners");
			case KV_EXTERNAL -> {
				String address = HOST + ":" + Ports.reserve();
				processes
					.application("kv", STANDALONE, "kv.server.listen.addresses=" + address, SECRET,
							dataDirectory(processes))
					.ask("leads");
				yield List.of(processes.application("kv", "kv.server.mode=external", SECRET,
						"kv.client.endpoints=http://" + address));
			}
			case REDIS -> oneRedis(processes, "redis");
			case LISTENERS_REDIS -> oneRedis(processes, "redis,listeners");
			case THREE_KV -> kvCluster(processes);
			case THREE_REDIS -> redisCluster(processes);
			case THREE_ETCD -> etcdCluster(processes);
			case HAZELCAST -> List.of(processes.application("hazelcast", "hazelcast.port=" + Ports.reserve()));
			case POSTGRES_KV -> withDatabase(processes, 1, "kv", processes.postgres());
			case POSTGRES_JDBC -> withDatabase(processes, 1, "jdbc", processes.postgres());
			case JOBS_KV -> withDatabase(processes, 1, "kv,jobs", processes.postgres());
			case JOBS_JDBC -> withDatabase(processes, 1, "jdbc,jobs", processes.postgres());
			case DATABASE_KV -> withDatabase(processes, 3, "kv", processes.postgres());
			case DATABASE_JDBC -> withDatabase(processes, 3, "jdbc", processes.postgres());
			case DELAYED_KV -> withDatabase(processes, 3, "kv", processes.delayedPostgres());
			case DELAYED_JDBC -> withDatabase(processes, 3, "jdbc", processes.delayedPostgres());
			case CLOUD_KV -> withDatabase(processes, 3, "kv", processes.delayedPostgres(SLOW_COMMITS));
			case CLOUD_JDBC -> withDatabase(processes, 3, "jdbc", processes.delayedPostgres(SLOW_COMMITS));
		};
	}

	private static List<Instance> oneNode(Processes processes, String profile) throws IOException {
		return List.of(processes.application(profile, STANDALONE, NO_PORT, dataDirectory(processes)));
	}

	private static List<Instance> oneRedis(Processes processes, String profile) throws IOException {
		String uri = "redis://" + HOST + ":" + processes.redis(false, SYNCED);
		return List.of(processes.application(profile, "redis.uri=" + uri));
	}

	private static List<Instance> withDatabase(Processes processes, int count, String profile, String url)
			throws Exception {
		if (profile.startsWith("jdbc")) {
			JdbcBackend.createTables(url);
		}
		List<Instance> instances = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			instances.add(processes.application(profile, NO_PORT, SECRET, "spring.datasource.url=" + url,
					"kv.server.store.quota=216MB"));
		}
		return instances;
	}

	private static String dataDirectory(Processes processes) throws IOException {
		return "kv.server.store.data-dir=" + processes.newDirectory();
	}

	private static List<Instance> kvCluster(Processes processes) throws IOException {
		List<Integer> ports = List.of(Ports.reserve(), Ports.reserve(), Ports.reserve());
		List<String> members = ports.stream().map((port) -> "m" + port + "=http://" + HOST + ":" + port).toList();
		List<Instance> instances = new ArrayList<>();
		for (int port : ports) {
			instances.add(processes.application("kv", NO_PORT, SECRET, dataDirectory(processes),
					"kv.server.name=m" + port, "kv.cluster.members=" + String.join(",", members)));
		}
		return instances;
	}

	/** Each instance calls a member of its own, as it does with KV Server. */
	private static List<Instance> etcdCluster(Processes processes) throws IOException {
		List<Integer> ports = List.of(Ports.reserve(), Ports.reserve(), Ports.reserve());
		List<String> members = ports.stream().map((port) -> "m" + port + "=http://" + HOST + ":" + port).toList();
		List<Instance> instances = new ArrayList<>();
		for (int port : ports) {
			String url = "http://" + HOST + ":" + Ports.reserve();
			processes.etcd("m" + port, url, "http://" + HOST + ":" + port, String.join(",", members));
			instances
				.add(processes.application("kv,etcd", "kv.server.mode=external", SECRET, "kv.client.endpoints=" + url));
		}
		return instances;
	}

	/** Sentinels wait a second for the primary, as KV Server does for its leader. */
	private static List<Instance> redisCluster(Processes processes) throws IOException {
		String common = SYNCED + "repl-diskless-sync-delay 0\n";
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
			instances.add(processes.application("redis", uri.toString(), "redis.majority=true"));
		}
		return instances;
	}

}
