package dev.kvserver.testing;

import java.nio.file.Path;
import java.util.List;

import static java.util.Objects.requireNonNull;

/** MySQL, from the directory that the system property {@code kv.mysql} names. */
public final class MySql extends DatabaseServer {

	private MySql() {
	}

	/** Creates and starts a server. */
	public static MySql create() {
		MySql server = new MySql();
		server.run(program(), "--no-defaults", "--initialize-insecure", "--datadir=" + server.data());
		server.start();
		return server;
	}

	private static String program() {
		return requireNonNull(System.getProperty("kv.mysql"), "Set kv.mysql, as .ci/run does") + "/mysqld";
	}

	private Path data() {
		return this.directory.resolve("data");
	}

	/** A {@link TcpProxy} has to read the statements, so there is no TLS. */
	@Override
	public String url(String database, int proxyPort) {
		return "jdbc:mysql://127.0.0.1:" + proxyPort + "/" + database + "?allowPublicKeyRetrieval=true";
	}

	@Override
	String systemDatabase() {
		return "mysql";
	}

	@Override
	List<String> command() {
		String user = """
				SET sql_log_bin = OFF;
				CREATE USER IF NOT EXISTS %1$s IDENTIFIED BY '%2$s';
				GRANT ALL ON *.* TO %1$s WITH GRANT OPTION;
				""".formatted(USER, PASSWORD);
		return List.of(program(), "--no-defaults", "--datadir=" + data(), "--bind-address=127.0.0.1",
				"--port=" + port(), "--socket=" + this.directory.resolve("socket"), "--skip-name-resolve",
				"--mysqlx=OFF", "--tls-version=", "--init-file=" + write("user.sql", user));
	}

}
