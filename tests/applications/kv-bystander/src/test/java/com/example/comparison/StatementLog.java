package com.example.comparison;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Postgres;

/** The statements that a database has logged for one run of the application. */
final class StatementLog {

	static final String STARTUP = "the startup";

	private final List<Statement> statements;

	private StatementLog(List<Statement> statements) {
		this.statements = statements;
	}

	static Postgres startPostgres() {
		return Postgres.create("log_statement=all", "log_line_prefix=%d %c ");
	}

	static MariaDb startMariaDb() {
		return MariaDb.create("--general-log", "--log-output=TABLE");
	}

	static StatementLog of(Postgres server, String database) {
		return new StatementLog(Pattern.compile("(?m)^" + database + " (\\S+) LOG: +(?:statement|execute \\S+): (.+)")
			.matcher(server.log())
			.results()
			.map((line) -> new Statement(line.group(1), line.group(2)))
			.toList());
	}

	static StatementLog of(MariaDb server, String database) throws SQLException {
		List<Statement> statements = new ArrayList<>();
		try (Connection connection = server.connect("mysql"); PreparedStatement query = connection.prepareStatement("""
				SELECT thread_id, argument FROM general_log WHERE command_type IN ('Query', 'Execute') AND thread_id IN
				(SELECT thread_id FROM general_log WHERE command_type = 'Connect' AND argument LIKE ?)
				ORDER BY event_time""")) {
			query.setString(1, "% on " + database + " %");
			try (ResultSet rows = query.executeQuery()) {
				while (rows.next()) {
					statements.add(new Statement(rows.getString(1), rows.getString(2).replace(database, "database")));
				}
			}
		}
		return new StatementLog(statements);
	}

	/**
	 * Returns the statements on the connections of the application's pool, for the
	 * startup and for each request.
	 */
	Map<String, List<String>> ofTheApplication() {
		Set<String> pool = applicationsConnections();
		Map<String, List<String>> parts = new LinkedHashMap<>();
		List<String> part = new ArrayList<>();
		parts.put(STARTUP, part);
		for (Statement statement : this.statements) {
			if (statement.sql().startsWith(Observer.MARKER)) {
				part = new ArrayList<>();
				parts.put(statement.sql().substring(Observer.MARKER.length()), part);
			}
			else if (pool.contains(statement.connection())) {
				part.add(statement.sql());
			}
		}
		return parts;
	}

	/** Whether any other connection has used the tables of the store. */
	boolean hasStatementsOfTheStore() {
		Set<String> pool = applicationsConnections();
		return this.statements.stream()
			.anyMatch((each) -> !pool.contains(each.connection()) && each.sql().contains("kv_"));
	}

	/** The request with a listener uses both connections of the pool. */
	private Set<String> applicationsConnections() {
		return this.statements.stream()
			.filter((statement) -> statement.sql().startsWith("update parcel"))
			.map(Statement::connection)
			.collect(Collectors.toSet());
	}

	private record Statement(String connection, String sql) {

	}

}
