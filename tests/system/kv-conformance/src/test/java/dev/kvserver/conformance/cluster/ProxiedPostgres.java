package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.TcpProxy;

import static dev.kvserver.testing.Waiting.await;

/**
 * A new PostgreSQL, which each instance reaches through a proxy of its own.
 */
public final class ProxiedPostgres implements AutoCloseable {

	/**
	 * The processes of the database crash, but not the machine, so files need no sync.
	 * Commits are lost, though, unless the instances override the second setting.
	 */
	private final Postgres postgres = Postgres.create("fsync=off", "synchronous_commit=off");

	private final String database = this.postgres.createDatabase();

	private final String network = Ports.reserveNetwork();

	private final List<TcpProxy> proxies = new ArrayList<>();

	private final int pooled;

	private final int pooler;

	/**
	 * Starts the database.
	 * @param pooled how many instances connect through PgBouncer in transaction mode
	 */
	public ProxiedPostgres(int pooled) {
		this.pooled = pooled;
		this.pooler = (pooled > 0) ? this.postgres.startPgBouncer() : 0;
	}

	/** Prepares the next instance without starting it. */
	public CommandProcess newInstance(int instance) {
		return newInstance(instance, false);
	}

	/** The same, possibly with a copy of the values in its working directory. */
	public CommandProcess newInstance(int instance, boolean withCopy) {
		TcpProxy proxy = new TcpProxy((instance < this.pooled) ? this.pooler : this.postgres.port());
		this.proxies.add(instance, proxy);
		List<String> flags = new ArrayList<>(flags(this.postgres.url(this.database, proxy.port())));
		if (withCopy) {
			flags.add("--database-copy-dir=copy");
		}
		return withQuotaOfEtcd(this.network + (instance + 1), flags);
	}

	/** The status shows the quota, and the checks keep the whole history. */
	static CommandProcess withQuotaOfEtcd(String host, List<String> flags) {
		List<String> all = new ArrayList<>(flags);
		all.add("--quota-backend-bytes=" + (2L << 30));
		all.add("--auto-compaction-retention=0");
		return new CommandProcess(host, all).withHeap("6g");
	}

	/** Returns the flags for a database of the tests. */
	public static List<String> flags(String url) {
		return List.of("--database-url=" + url, "--database-user=" + DatabaseServer.USER,
				"--database-password=" + DatabaseServer.PASSWORD, "--bcrypt-cost=4");
	}

	public Postgres postgres() {
		return this.postgres;
	}

	TcpProxy proxy(int instance) {
		return this.proxies.get(instance);
	}

	/** Writes through an instance until a snapshot has replaced the present log. */
	void replaceLog(ProcessCluster<?> cluster, int writer) {
		long last = this.postgres.number(this.database, "SELECT MAX(seq) FROM kv_log");
		await("the deletion of the log").pollInterval(Duration.ofSeconds(1))
			.until(() -> cluster.write(writer, 1 << 20)
					&& this.postgres.number(this.database, "SELECT MIN(seq) FROM kv_log") > last);
	}

	@Override
	public void close() {

		this.proxies.forEach(TcpProxy::close);
		this.postgres.close();
	}

}
