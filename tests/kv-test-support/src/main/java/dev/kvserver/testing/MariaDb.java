package dev.kvserver.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Debian's MariaDB. */
public final class MariaDb extends DatabaseServer {

	private final List<String> options;

	private MariaDb(String... options) {
		this.options = List.of(options);
	}

	/** Creates and starts a server, with further options such as {@code --log-bin}. */
	public static MariaDb create(String... options) {
		MariaDb server = new MariaDb(options);
		server.run("mariadb-install-db", "--no-defaults", "--datadir=" + server.data(), "--skip-test-db");
		server.start();
		return server;
	}

	private Path data() {
		return this.directory.resolve("data");
	}

	@Override
	public String url(String database, int proxyPort) {
		return "jdbc:mariadb://127.0.0.1:" + proxyPort + "/" + database;
	}

	@Override
	String systemDatabase() {
		return "mysql";
	}

	@Override
	List<String> command() {
		String user = """
				CREATE USER IF NOT EXISTS %1$s IDENTIFIED BY '%2$s';
				GRANT ALL ON *.* TO %1$s WITH GRANT OPTION;
				""".formatted(USER, PASSWORD);
		List<String> command = new ArrayList<>(List.of("/usr/sbin/mariadbd", "--no-defaults", "--datadir=" + data(),
				"--bind-address=127.0.0.1", "--port=" + port(), "--socket=" + this.directory.resolve("socket"),
				"--skip-name-resolve", "--init-file=" + write("user.sql", user)));
		command.addAll(this.options);
		return command;
	}

}
