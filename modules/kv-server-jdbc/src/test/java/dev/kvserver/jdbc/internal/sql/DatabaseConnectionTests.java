package dev.kvserver.jdbc.internal.sql;

import java.sql.SQLException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.internal.support.metrics.Counter;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

import static org.assertj.core.api.Assertions.assertThat;

/** What a connection keeps in its session. */
@Tag("database")
class DatabaseConnectionTests {

	private static final String PLANS = "SELECT COALESCE(SUM(generic_plans), 0) FROM pg_prepared_statements";

	private static final String SETTINGS = "SELECT COUNT(*) FROM pg_settings "
			+ "WHERE source = 'session' AND name IN ('plan_cache_mode', 'enable_seqscan', 'jit')";

	@Test
	void keepsPlansUnlessAPoolSharesTheSession() throws SQLException {
		try (Postgres server = Postgres.create("fsync=off");
				DatabaseConnection direct = used(server.url("postgres"));
				DatabaseConnection pooled = used(server.url("postgres", server.startPgBouncer()))) {
			assertThat(direct.number(PLANS)).isPositive();
			assertThat(pooled.number(PLANS)).isZero();
			assertThat(pooled.number(SETTINGS)).isZero();
		}
	}

	private static DatabaseConnection used(String url) throws SQLException {
		JdbcDatabase database = JdbcDatabase.builder(url)
			.username(DatabaseServer.USER)
			.password(DatabaseServer.PASSWORD)
			.build();
		DatabaseConnection connection = new DatabaseConnection(database, 60, new Counter());
		for (int i = 0; i < 5; i++) {
			connection.number("SELECT ? + 1", i);
		}
		return connection;
	}

}
