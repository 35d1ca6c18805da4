package dev.kvserver.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import javax.sql.DataSource;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.DatabaseServer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static java.util.Objects.requireNonNull;

/**
 * Measures the tables about sessions in docs/operate/database.md. Each argument is
 * {@code wal}, or a row such as {@code 512m,heap,106MB} or {@code 512m,copy,106MB} with
 * the quota that the heap has to hold, which properties can follow after further commas.
 */
public final class DatabaseSessions {

	/** So few that the log stays too short for a snapshot. */
	static final int USERS = 500;

	private DatabaseSessions() {
	}

	public static void main(String[] args) throws Exception {
		for (String argument : args) {
			if (argument.equals("wal")) {
				wal("kv");
				wal("jdbc");
			}
			else {
				capacity(List.of(argument.split(",", -1)));
			}
		}
		System.exit(0);
	}

	private static void wal(String profile) throws Exception {
		try (Processes processes = processes("512m")) {
			String url = processes.postgres();
			JdbcBackend.createTables(url);
			Instance instance = start(processes, profile, url, List.of("kv.server.store.quota=106MB"));
			for (String action : List.of("login", "click", "change")) {
				long before = walBytes(url);
				instance.ask("visitors " + action);
				System.out.printf("%s, %s: %,d bytes of WAL%n", profile, action, (walBytes(url) - before) / USERS);
			}
		}
	}

	private static long walBytes(String url) {
		DataSource database = new DriverManagerDataSource(url, DatabaseServer.USER, DatabaseServer.PASSWORD);
		return requireNonNull(
				new JdbcTemplate(database).queryForObject("SELECT pg_current_wal_insert_lsn() - '0/0'", Long.class));
	}

	private static void capacity(List<String> row) throws Exception {
		try (Processes processes = processes(row.get(0))) {
			String url = processes.postgres();
			List<String> properties = new ArrayList<>(row.subList(3, row.size()));
			if (row.get(1).equals("copy")) {
				properties.add("kv.server.store.jdbc.copy-dir=" + processes.newDirectory());
				Collections.addAll(properties, "kv.server.store.quota=2GB",
						"kv.server.store.jdbc.key-quota=" + row.get(2));
			}
			else {
				properties.add("kv.server.store.quota=" + row.get(2));
			}
			for (String action : List.of("fill", "count")) {
				long beginNanos = System.nanoTime();
				Instance instance = start(processes, "kv", url, properties);
				double seconds = (System.nanoTime() - beginNanos) / 1e9;
				ChildProcess process = instance.process();
				double cpuSeconds = process.handle().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
				long sessions = instance.ask("visitors " + action)[0];
				System.out.printf("%s: start %.1f s, CPU %.1f s, %s %,d sessions, %d MB resident at most%n", row,
						seconds, cpuSeconds, action, sessions, peakMegabytes(process));
				process.close();
			}
		}
	}

	private static long peakMegabytes(ChildProcess process) throws IOException {
		String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
		return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1")) >> 10;
	}

	private static Processes processes(String heap) throws IOException {
		return new Processes(Path.of("target/sessions"), "-Xms" + heap, "-Xmx" + heap, "-XX:+ExitOnOutOfMemoryError");
	}

	/**
	 * The sessions get the budget that they have in an application without other
	 * features.
	 */
	private static Instance start(Processes processes, String profile, String url, List<String> further)
			throws Exception {
		List<String> properties = new ArrayList<>(further);
		Collections.addAll(properties, SetUp.NO_PORT, SetUp.SECRET, "spring.datasource.url=" + url,
				"kv.client.budgets.sessions=1TB", "kv.cache.caches.shared.shared=false");
		Instance instance = processes.application(profile, properties.toArray(String[]::new));
		instance.ask("leads");
		return instance;
	}

}
