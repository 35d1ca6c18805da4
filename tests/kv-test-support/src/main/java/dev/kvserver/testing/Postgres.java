package dev.kvserver.testing;

import java.io.File;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * PostgreSQL, with a standby and with PgBouncer if a test wants them. Its programs are in
 * the directory that the system property {@code kv.postgres} names, or else Debian's.
 */
public final class Postgres extends DatabaseServer {

	/** The connections that PgBouncer has for each name of a database. */
	public static final int PGBOUNCER_POOL_SIZE = 4;

	static final String SYNCHRONOUS_STANDBYS = "SELECT COUNT(*) FROM pg_stat_replication WHERE sync_state = 'sync'";

	private final List<String> settings;

	private final List<ChildProcess> poolers = new ArrayList<>();

	private Postgres(String... settings) {
		this.settings = List.of(settings);
	}

	/**
	 * Creates and starts a server.
	 * @param settings what differs from PostgreSQL's defaults, such as {@code fsync=off}
	 */
	public static Postgres create(String... settings) {
		Postgres server = new Postgres(settings);
		server.run(program("initdb"), "--pgdata=data", "--username=" + USER, "--auth=md5", "--no-sync", "--no-locale",
				"--encoding=UTF8", "--pwfile=" + server.write("password", PASSWORD));
		server.start();
		return server;
	}

	static String program(String name) {
		String chosen = System.getProperty("kv.postgres");
		if (chosen != null) {
			return new File(chosen, name).toString();
		}
		File[] releases = new File("/usr/lib/postgresql").listFiles();
		return Stream.of((releases != null) ? releases : new File[0])
			.map((release) -> new File(release, "bin/" + name))
			.filter(File::canExecute)
			.max(Comparator.naturalOrder())
			.orElseThrow(() -> new IllegalStateException("Install the package postgresql, as .ci/run does"))
			.toString();
	}

	@Override
	public String url(String database, int proxyPort) {
		return "jdbc:postgresql://127.0.0.1:" + proxyPort + "/" + database;
	}

	/**
	 * The connection has PostgreSQL's usual isolation level, whatever the server's
	 * default is, so that a test's own statements never fail by a conflict with the
	 * store.
	 */
	@Override
	public Connection connect(String database) throws SQLException {
		String options = URLEncoder.encode("-c default_transaction_isolation=read\\ committed", StandardCharsets.UTF_8);
		return DriverManager.getConnection(url(database) + "?options=" + options, USER, PASSWORD);
	}

	@Override
	String systemDatabase() {
		return "postgres";
	}

	@Override
	List<String> command() {
		List<String> command = new ArrayList<>(List.of(program("postgres"), "-D", "data", "-h", "127.0.0.1", "-p",
				Integer.toString(port()), "--unix_socket_directories=", "--dynamic_shared_memory_type=mmap"));
		this.settings.forEach((setting) -> command.add("--" + setting));
		return command;
	}

	/** Unlike a kill, this signal also releases the shared memory. Nothing is saved. */
	@Override
	void kill(ChildProcess server) {
		if (server.isAlive()) {
			server.signal("QUIT");
		}
		server.awaitExit();
	}

	/**
	 * Starts a standby that has all data up to now, and receives nothing more: one that
	 * lags.
	 */
	public Postgres laggingStandby() {
		Postgres standby = copy();
		standby.start();
		return standby;
	}

	/** Starts a standby for which all later commits of this server wait. */
	public Postgres synchronousStandby() {
		Postgres standby = copy();
		standby.start();
		standby.set("primary_conninfo", "host=127.0.0.1 port=%d user=%s".formatted(port(), USER));
		set("synchronous_standby_names", "*");
		Waiting.await("the standby").until(() -> number(systemDatabase(), SYNCHRONOUS_STANDBYS) == 1);
		return standby;
	}

	private void set(String setting, String value) {
		execute(systemDatabase(), "ALTER SYSTEM SET %s = '%s'".formatted(setting, value), "SELECT pg_reload_conf()");
	}

	private Postgres copy() {
		Postgres standby = new Postgres(this.settings.toArray(String[]::new));
		standby.run(program("pg_basebackup"), "--pgdata=data", "--host=127.0.0.1", "--port=" + port(),
				"--username=" + USER, "--checkpoint=fast", "--no-sync");
		standby.run("touch", "data/standby.signal");
		return standby;
	}

	/** Copies a database into an empty one, with further options for pg_dump. */
	public void copyDatabase(String database, Postgres target, String copy, String... options) {
		List<String> dump = new ArrayList<>(List.of(program("pg_dump"), "--host=127.0.0.1", "--port=" + port(),
				"--username=" + USER, "--format=custom", "--file=copy.dump", "--dbname=" + database));
		dump.addAll(List.of(options));
		run(dump.toArray(String[]::new));
		run(program("pg_restore"), "--host=127.0.0.1", "--port=" + target.port(), "--username=" + USER, "--no-owner",
				"--single-transaction", "--dbname=" + copy, "copy.dump");
	}

	/** Makes this standby a primary. */
	public void promote() {
		execute(systemDatabase(), "SELECT pg_promote()");
	}

	/**
	 * Starts PgBouncer in transaction mode, and returns its port.
	 * @param aliases further lines for its section of databases
	 */
	public int startPgBouncer(String... aliases) {
		int port = Ports.reserve();
		String configuration = """
				[databases]
				%s
				* = host=127.0.0.1 port=%d
				[pgbouncer]
				listen_addr = 127.0.0.1
				listen_port = %d
				unix_socket_dir =
				auth_type = plain
				auth_file = %s
				pool_mode = transaction
				default_pool_size = %d
				server_round_robin = 1
				server_login_retry = 1
				ignore_startup_parameters = extra_float_digits
				""".formatted(String.join("\n", aliases), port(), port,
				write("users", "\"%s\" \"%s\"\n".formatted(USER, PASSWORD)), PGBOUNCER_POOL_SIZE);
		this.poolers.add(spawn(List.of("/usr/sbin/pgbouncer", write("pgbouncer-" + port + ".ini", configuration))));
		Waiting.await("PgBouncer")
			.ignoreExceptionsInstanceOf(SQLException.class)
			.untilAsserted(() -> DriverManager.getConnection(url(systemDatabase(), port), USER, PASSWORD).close());
		return port;
	}

	@Override
	public void close() {
		this.poolers.forEach(ChildProcess::close);
		super.close();
	}

}
