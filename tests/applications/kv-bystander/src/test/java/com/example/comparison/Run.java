package com.example.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Postgres;

/** What one JVM of the {@link Observer} has printed, and the databases have logged. */
record Run(String output, StatementLog postgres, StatementLog mariaDb) {

	/** Both runs get these settings. Ours are those of the manual for a database. */
	private static final String SETTINGS = """
			server.address=127.0.0.1
			server.port=0
			spring.application.name=depot
			spring.datasource.username=%s
			spring.datasource.password=%s
			spring.datasource.hikari.maximum-pool-size=2
			spring.jpa.hibernate.ddl-auto=create-only
			logging.pattern.console=%%level %%logger: %%message%%n
			kv.encryption.secret=8f2c41d7b09e4a6385f1c7d2e94b60a3
			kv.server.listen.addresses=127.0.0.1:0
			kv.server.store.quota=90MB
			""".formatted(DatabaseServer.USER, DatabaseServer.PASSWORD);

	static Run of(String classPath, Path directory, Postgres postgres, MariaDb mariaDb)
			throws IOException, SQLException {
		Files.writeString(directory.resolve("application.properties"), SETTINGS);
		String onPostgres = postgres.createDatabase();
		String onMariaDb = mariaDb.createDatabase();
		String output = ChildProcess
			.java(classPath, Observer.class, "--enable-native-access=ALL-UNNAMED",
					"--sun-misc-unsafe-memory-access=allow", "-XX:+EnableDynamicAgentLoading",
					"-Djdk.attach.allowAttachSelf", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms512m", "-Xmx1g")
			.arguments(mariaDb.url(onMariaDb), postgres.url(onPostgres))
			.directory(directory)
			.run()
			.output();
		return new Run(output, StatementLog.of(postgres, onPostgres), StatementLog.of(mariaDb, onMariaDb));
	}

	/** Returns the observations of a kind, such as {@link Observer#BEAN}. */
	List<String> observed(String kind) {
		String prefix = "INFO " + Observer.class.getName() + ": " + kind;
		return this.output.lines()
			.filter((line) -> line.startsWith(prefix))
			.map((line) -> line.substring(prefix.length()))
			.toList();
	}

	/** Returns the warnings and errors of the log and of the JVM, without numbers. */
	List<String> warnings() {
		return this.output.lines()
			.filter((line) -> line.startsWith("WARN") || line.startsWith("ERROR"))
			.map((line) -> line.replaceAll("\\d+", "0"))
			.toList();
	}

}
