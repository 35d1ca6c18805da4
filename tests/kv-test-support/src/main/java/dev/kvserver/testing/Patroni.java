package dev.kvserver.testing;

import java.nio.file.Path;
import java.util.List;

import static java.util.Objects.requireNonNull;

/**
 * A node of Patroni with its {@link Postgres PostgreSQL}, in the strict synchronous mode.
 * Patroni is in the directory that the system property {@code kv.patroni} names.
 */
public final class Patroni extends DatabaseServer {

	private final String configuration;

	/**
	 * Prepares a node. The first one that starts becomes the primary.
	 * @param endpoints the hosts and ports of the etcd that the nodes share
	 */
	public Patroni(List<String> endpoints) {
		this.configuration = write("patroni.yml", """
				scope: shop
				name: %1$s
				etcd3: {hosts: '%2$s'}
				restapi: {listen: '127.0.0.1:%3$d', connect_address: '127.0.0.1:%3$d'}
				bootstrap:
				  initdb: [data-checksums, no-sync, no-locale, encoding: UTF8]
				  dcs: {ttl: 20, loop_wait: 1, retry_timeout: 9, synchronous_mode: true, synchronous_mode_strict: true}
				postgresql:
				  listen: 127.0.0.1:%4$d
				  connect_address: 127.0.0.1:%4$d
				  data_dir: %5$s/data
				  pgpass: %5$s/pgpass
				  bin_dir: %6$s
				  use_pg_rewind: true
				  basebackup: {checkpoint: fast}
				  parameters: {unix_socket_directories: '', fsync: 'off', dynamic_shared_memory_type: mmap}
				  authentication:
				    superuser: {username: %7$s, password: %8$s}
				    replication: {username: standby, password: %8$s}
				""".formatted(name(), String.join(",", endpoints), Ports.reserve(), port(), this.directory,
				Path.of(Postgres.program("postgres")).getParent(), USER, PASSWORD));
	}

	private String name() {
		return "node" + port();
	}

	private static String program(String name) {
		return requireNonNull(System.getProperty("kv.patroni"), "Set kv.patroni, as .ci/run does") + "/" + name;
	}

	@Override
	public String url(String database, int proxyPort) {
		return "jdbc:postgresql://127.0.0.1:" + proxyPort + "/" + database;
	}

	@Override
	String systemDatabase() {
		return "postgres";
	}

	@Override
	List<String> command() {
		return List.of(program("patroni"), this.configuration);
	}

	/** PostgreSQL would outlive Patroni. It may not be running, though. */
	@Override
	void kill(ChildProcess server) {
		super.kill(server);
		spawn(List.of(Postgres.program("pg_ctl"), "stop", "--pgdata=data", "--mode=immediate")).awaitExit();
	}

	/** Waits until this node is the primary. */
	public void awaitPromotion() {
		awaitOne("SELECT COUNT(*) WHERE NOT pg_is_in_recovery()");
	}

	/** Waits until a node follows this one synchronously. */
	public void awaitStandby() {
		awaitOne(Postgres.SYNCHRONOUS_STANDBYS);
		// Patroni only promotes a standby that it has noted as synchronous in etcd.
		Waiting.await("Patroni's note of the standby")
			.ignoreExceptionsInstanceOf(IllegalStateException.class)
			.untilAsserted(() -> run("sh", "-c", "\"$0\" -c \"$1\" list | grep 'Sync Standby.*streaming'",
					program("patronictl"), this.configuration));
	}

	private void awaitOne(String query) {
		Waiting.await(query)
			.ignoreExceptionsInstanceOf(IllegalStateException.class)
			.until(() -> number(systemDatabase(), query) == 1);
	}

	/** Makes this standby the primary, by a switchover. */
	public void takeOver() {
		run(program("patronictl"), "-c", this.configuration, "switchover", "--force", "--candidate=" + name());
		awaitPromotion();
	}

}
