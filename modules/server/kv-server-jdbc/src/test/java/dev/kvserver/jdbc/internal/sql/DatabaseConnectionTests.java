package dev.kvserver.jdbc.internal.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariDataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.metrics.Counter;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.TcpProxy;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What statements leave behind, in their session and on the server. */
@Tag("database")
class DatabaseConnectionTests {

	private static final String PLANS = "SELECT COALESCE(SUM(generic_plans), 0) FROM pg_prepared_statements";

	@AutoClose
	private static final Postgres postgres = Postgres.create("fsync=off");

	@AutoClose
	private static final MariaDb mariaDb = MariaDb.create();

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void keepsPlansUnlessAPoolSharesTheSessionAndNeverSettings(boolean pooled) throws SQLException {
		DatabaseConnection connection = connect(
				postgres.url("postgres", pooled ? postgres.startPgBouncer() : postgres.port()), 60);
		for (int i = 0; i < 10; i++) {
			assertThat(connection.query("SELECT current_setting(?)", (row) -> row.getString(1), "enable_seqscan"))
				.containsExactly("off");
		}
		assertThat(connection.number(PLANS) == 0).isEqualTo(pooled);
		try (Connection next = this.pool.getConnection();
				Statement statement = next.createStatement();
				ResultSet changed = statement
					.executeQuery("SELECT FROM pg_settings WHERE setting <> reset_val AND name IN "
							+ "('plan_cache_mode', 'enable_seqscan', 'jit', 'client_min_messages')")) {
			assertThat(changed.next()).isFalse();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "postgresql", "pgbouncer", "mariadb", "mysql" })
	void statementThatWaitsForATableEndsOnTheServer(String kind) throws SQLException {
		boolean isPostgres = kind.startsWith("p");
		DatabaseServer server = isPostgres ? postgres : mariaDb;
		String database = server.createDatabase();
		String url = server.url(database, kind.equals("pgbouncer") ? postgres.startPgBouncer() : server.port());
		DatabaseConnection connection = connect(url.replace("mariadb", kind), 2);
		server.execute(database, "CREATE TABLE t (id INT)");
		try (Connection restore = server.connect(database); Statement statement = restore.createStatement()) {
			restore.setAutoCommit(false);
			statement.execute(isPostgres ? "LOCK TABLE t" : "LOCK TABLES t WRITE");
			assertThatExceptionOfType(SQLException.class).isThrownBy(() -> connection.number("SELECT COUNT(*) FROM t"));
			assertThatExceptionOfType(SQLException.class).isThrownBy(() -> connection.execute("DELETE FROM t"));
			String waiting = isPostgres ? "pg_locks WHERE NOT granted"
					: "information_schema.processlist WHERE state LIKE '%lock'";
			await().until(() -> server.number(database, "SELECT COUNT(*) FROM " + waiting) == 0);
		}
		assertThat(connection.number("SELECT COUNT(*) FROM t")).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "mariadb", "mysql" })
	void silentDatabaseIsGivenUpAlthoughNothingCanBeCancelled(String driver) throws SQLException {
		try (TcpProxy proxy = new TcpProxy(mariaDb.port())) {
			DatabaseConnection connection = connect(mariaDb.url("mysql", proxy.port()).replace("mariadb", driver), 2);
			CompletableFuture<Boolean> frozen = proxy.holdWithin(DatabaseServer.statementWith("123456"), 1);
			assertThatExceptionOfType(SQLException.class).isThrownBy(() -> connection.number("SELECT 123456"));
			assertThat(frozen).isCompleted();
			proxy.release();
			assertThat(connection.number("SELECT 1")).isOne();
		}
	}

	@Test
	void commitThatNoStandbyConfirmsFailsAndOtherWarningsDoNot() throws SQLException {
		try (Postgres alone = Postgres.create("fsync=off", "client_min_messages=error")) {
			DatabaseConnection connection = connect(alone.url("postgres"), 3);
			LogTable log = new LogTable(connection);
			LogPosition first = createStore(connection, log);
			connection.execute("DO 'BEGIN RAISE WARNING ''harmless''; END'");
			alone.execute("postgres", "ALTER SYSTEM SET synchronous_standby_names = 'gone'");
			alone.crash();
			alone.start();
			await().ignoreExceptions().until(() -> log.read(first).rows().isEmpty());
			assertThatExceptionOfType(SQLException.class)
				.isThrownBy(() -> log.append(Batch.getDefaultInstance(), first))
				.withMessageContaining("standby has not confirmed");
			assertThatExceptionOfType(SQLException.class).isThrownBy(() -> connection.execute("DELETE FROM kv_log"))
				.withMessageContaining("standby has not confirmed");
			assertThat(alone.number("postgres", "SELECT COUNT(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
				.isZero();
		}
	}

	/** The block sends the second signal itself, since PostgreSQL's is rarely late. */
	@Test
	void cancellationThatAlsoEndsTheStatementStillNamesTheStandby() {
		try (Postgres alone = Postgres.create("fsync=off", "synchronous_standby_names=gone")) {
			DatabaseConnection connection = connect(alone.url("postgres"), 60);
			String block = "DO 'BEGIN CREATE TABLE t (); COMMIT; PERFORM pg_cancel_backend(pg_backend_pid()); END'; ";
			String cancel = "SELECT COUNT(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
			CompletableFuture<Void> cancelled = CompletableFuture
				.runAsync(() -> await().until(() -> alone.number("postgres", cancel) == 1));
			assertThatExceptionOfType(SQLException.class)
				.isThrownBy(() -> connection.queryAfter(block, "SELECT 1", (row) -> row.getInt(1)))
				.withMessageContaining("standby has not confirmed");
			cancelled.join();
		}
	}

	@Test
	void failedSnapshotLeavesNoPartsAndReportsItsFirstError() throws SQLException {
		String database = postgres.createDatabase();
		DatabaseConnection connection = connect(postgres.url(database), 60);
		LogPosition first = createStore(connection, new LogTable(connection));
		postgres.execute(database, "ALTER TABLE kv_snapshot ADD CONSTRAINT one_part CHECK (part < 2)");
		try (Storage storage = new MemoryStorage(); WriteBatch batch = storage.newBatch()) {
			// Each bucket gets a part of its own.
			Stream.of(Bucket.values()).forEach((bucket) -> batch.put(bucket, new byte[17], new byte[1]));
			storage.write(batch);
			try (Storage.Pinned content = storage.pin()) {
				ThrowingCallable write = () -> new SnapshotTable(connection).write(content, first,
						SnapshotHeader.getDefaultInstance());
				assertThatExceptionOfType(SQLException.class).isThrownBy(write).withMessageContaining("one_part");
				assertThat(connection.number("SELECT COUNT(*) FROM kv_snapshot")).isZero();

				postgres.execute(database, """
						CREATE FUNCTION refuse() RETURNS TRIGGER LANGUAGE plpgsql
						AS 'BEGIN RAISE EXCEPTION ''no deletion''; END';
						CREATE TRIGGER refuse BEFORE DELETE ON kv_snapshot EXECUTE FUNCTION refuse()""");
				assertThatExceptionOfType(SQLException.class).isThrownBy(write).withMessageContaining("one_part");
			}
		}
	}

	@Test
	void appendOnMySqlReadsOnlyTheEndOfTheLog() throws SQLException {
		DatabaseConnection connection = connect(mariaDb.url(mariaDb.createDatabase()), 60);
		LogTable log = new LogTable(connection);
		createStore(connection, log);
		connection.execute("INSERT INTO kv_log SELECT seq, 0, 0, 0, '' FROM seq_2_to_2000");
		connection.execute("FLUSH STATUS");
		assertThat(log.append(Batch.getDefaultInstance(), new LogPosition(2000, 0, 0)).rows()).hasSize(1);
		assertThat(connection.query("SHOW STATUS LIKE 'Handler_read%'", (row) -> row.getLong(2)))
			.allMatch((rows) -> rows < 100);
	}

	@Test
	void rowsThatAreNotCommittedStayHiddenWhateverTheIsolation() throws SQLException {
		String database = mariaDb.createDatabase();
		this.pool.setTransactionIsolation("TRANSACTION_READ_UNCOMMITTED");
		try (Connection other = mariaDb.connect(database); Statement statement = other.createStatement()) {
			statement.execute("CREATE TABLE t (id INT)");
			other.setAutoCommit(false);
			statement.execute("INSERT INTO t VALUES (1)");
			assertThat(connect(mariaDb.url(database), 60).number("SELECT COUNT(*) FROM t")).isZero();
		}
	}

	@Test
	void smallPacketsFailTheStartAndTheAdviceSuffices() {
		String url = mariaDb.url(mariaDb.createDatabase()).replace("mariadb", "mysql");
		mariaDb.execute("mysql", "SET GLOBAL max_allowed_packet = 1048576");
		KvServerOptions options = KvServerOptions.builder()
			.store(StoreOptions.builder().database(connect(url, 60).database()).build())
			.build();
		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> KvServer.open(options))
			.withMessageContainingAll("max_allowed_packet", "at least 7M");

		mariaDb.execute("mysql", "SET GLOBAL max_allowed_packet = 7 * 1048576");
		this.pool.getHikariPoolMXBean().softEvictConnections();
		try (KvServer server = KvServer.open(options)) {
			assertThat(server.store().put("key", ByteString.copyFrom(new byte[1_500_000]), Duration.ofMinutes(1)))
				.isEqualTo(2);
		}
	}

	private static LogPosition createStore(DatabaseConnection connection, LogTable log) throws SQLException {
		StoreTable store = new StoreTable(connection);
		store.open("", true);
		store.create(1, "", new byte[0]);
		LogPosition first = requireNonNull(log.last());
		log.read(first);
		return first;
	}

	private DatabaseConnection connect(String url, int timeoutSeconds) {
		this.pool.setJdbcUrl(url);
		this.pool.setUsername(DatabaseServer.USER);
		this.pool.setPassword(DatabaseServer.PASSWORD);
		this.pool.setMaximumPoolSize(1);
		this.pool.setAutoCommit(false);
		return new DatabaseConnection(JdbcDatabase.builder(this.pool).build(), timeoutSeconds, new Counter());
	}

}
