package dev.kvserver.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvException;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.jdbc.internal.sql.StoreTable;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** How instances log in, and what they do when their connections are replaced. */
class PooledConnectionTests extends OnPostgres {

	private static final String FAILURES = "kvserver_database_failures_total";

	@ParameterizedTest
	@ValueSource(strings = { "prepareThreshold=-1", "prepareThreshold=0", "prepareThreshold=1", "binaryTransfer=false",
			"preferQueryMode=extendedForPrepared", "autosave=conservative", "defaultRowFetchSize=1",
			"stringtype=unspecified", "reWriteBatchedInserts=true" })
	void theStoreWorksWithTheTuningOfTheApplicationsDriver(String parameter) {
		this.database.rewriteUrls((url) -> url + "?" + parameter);
		KvServer first = startInstance();
		for (int i = 0; i < 8; i++) {
			put(first, "key", "value " + i);
		}
		assertThat(value(startInstance(), "key")).isEqualTo("value 7");
	}

	@Test
	void rotatedPasswordIsRefusedUntilTheTemplateHasIt() {
		String user = this.database.name();
		this.database.execute("CREATE USER %s SUPERUSER PASSWORD '%s'".formatted(user, DatabaseServer.PASSWORD));
		CompletableFuture<HikariConfig> template = new CompletableFuture<>();
		this.database.configurePools((config) -> {
			config.setUsername(user);
			template.complete(config);
		});
		KvServer instance = startInstance();

		long beginNanos = System.nanoTime();
		this.database.execute("ALTER USER %s PASSWORD 'next'".formatted(user));
		this.database.network(instance).cut();
		await().until(() -> instance.health().reason().contains("password authentication failed"));
		assertThatThrownBy(() -> StoreTable.hasStore(database(instance), 5))
			.hasMessageContaining("password authentication failed");
		// Four short pauses are followed by those of a second.
		assertThat(server.log().lines().filter((line) -> line.contains("failed for user \"" + user)).count())
			.isBetween(1L, 5 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos));

		template.join().setPassword("next");
		await().ignoreExceptionsInstanceOf(StorageException.class)
			.until(() -> StoreTable.hasStore(database(instance), 5));
		this.cluster.awaitReady(instance);
		assertThat(put(instance, "key", "")).isEqualTo(2);
	}

	@Test
	@Tag("failovers")
	void exhaustedPgBouncerIsExplainedAndAnAliasAvoidsIt() throws SQLException {
		int port = server.startPgBouncer(
				"shop_kv = host=127.0.0.1 port=%d dbname=%s".formatted(server.port(), this.database.name()));
		this.database.redirect(port);
		KvServer sharing = startInstance();
		this.database.rewriteUrls((url) -> url.replace(this.database.name(), "shop_kv"));
		KvServer aliased = startInstance();

		List<Connection> transactions = new ArrayList<>();
		try {
			for (int i = 0; i < Postgres.PGBOUNCER_POOL_SIZE; i++) {
				transactions.add(DriverManager.getConnection(server.url(this.database.name(), port),
						DatabaseServer.USER, DatabaseServer.PASSWORD));
				try (Statement statement = transactions.get(i).createStatement()) {
					statement.execute("BEGIN");
				}
			}
			for (String timeout : List.of("has not answered in time", "has not completed a login in time")) {
				await().untilAsserted(() -> assertThat(sharing.health().reason()).contains(timeout, "PgBouncer"));
			}
			assertThat(put(aliased, "key", "")).isEqualTo(2);
		}
		finally {
			for (Connection transaction : transactions) {
				transaction.close();
			}
		}
	}

	@Test
	void renewalWithASlowLoginDisturbsNothing() throws SQLException {
		Semaphore logins = new Semaphore(2);
		this.database.configurePools((config) -> config.setCredentialsProvider(() -> {
			logins.acquireUninterruptibly();
			return config.getCredentials();
		}));
		KvServer instance = startInstance();
		this.cluster.awaitReady(instance);
		long term = instance.status().term();
		StorePool pool = pool(instance);

		for (int i = 0; i < 4; i++) {
			await().until(() -> pool.getHikariPoolMXBean().getTotalConnections() == 2);
			pool.evictConnection(pool.getConnection());
			await().until(logins::hasQueuedThreads);
			assertThat(put(instance, "key", "")).isEqualTo(i + 2);
			logins.release();
		}

		assertThat(instance.status().term()).isEqualTo(term);
		assertThat(metric(instance, FAILURES)).isZero();
	}

	/** Without plugins and a timeout, it is a login of the pool that hangs. */
	@Test
	void loginThatHangsInAWrappingDriverIsOvertaken() throws IOException {
		this.database.configurePools((config) -> {
			config.addDataSourceProperty("wrapperPlugins", "");
			config.addDataSourceProperty("socketTimeout", "0");
		});
		assertRecoveryFromAHangingLogin();
	}

	@Test
	@Tag("failovers")
	void loginThatHangsInTheFailoverOfAWrappingDriverIsGivenUp() throws IOException {
		assertRecoveryFromAHangingLogin();
	}

	private void assertRecoveryFromAHangingLogin() throws IOException {
		this.database.rewriteUrls((url) -> url.replace("jdbc:", "jdbc:aws-wrapper:") + "?sslmode=disable");
		KvServer instance = startInstance();
		put(instance, "key", "kept");

		try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
			this.database.redirect(silent.getLocalPort());
			try (Socket hanging = silent.accept()) {
				assertThat(hanging.getInputStream().read()).isNotNegative();
				this.database.network(instance).move(server.port());
				await().ignoreExceptionsInstanceOf(KvException.class)
					.until(() -> value(instance, "key").equals("kept"));
			}
		}
	}

	@Test
	void instanceFollowsAMovedDatabaseWhoseOldServerStaysUp() {
		this.database.configurePools((config) -> config.setMaxLifetime(40_000));
		KvServer instance = startInstance();
		put(instance, "key", "kept");
		assertThat(pool(instance).getMaxLifetime()).isEqualTo(40_000);
		// Only a running pool accepts less than 30 seconds.
		pool(instance).setMaxLifetime(2_000);
		pool(instance).renew();

		try (Postgres moved = server.laggingStandby()) {
			moved.promote();
			this.database.network(instance).move(moved.port());

			await().until(() -> backends() == 0);
			await().ignoreExceptionsInstanceOf(KvException.class).until(() -> put(instance, "next", "moved") > 0);
			assertThat(value(instance, "key")).isEqualTo("kept");
			assertThat(moved.number(this.database.name(),
					"SELECT COUNT(*) FROM kv_log WHERE POSITION('moved'::BYTEA IN payload) > 0"))
				.isPositive();
		}
	}

	@Test
	void restoreThatLocksTheTablesCollectsNoBackends() throws SQLException {
		KvServer instance = startInstance();
		try (Connection restore = server.connect(this.database.name());
				Statement statement = restore.createStatement()) {
			restore.setAutoCommit(false);
			statement.execute("LOCK TABLE kv_store, kv_snapshot, kv_log");
			await().until(() -> metric(instance, FAILURES) >= 2);
			await().until(() -> backends() <= 2);
			instance.close();
			await().until(() -> this.database.number("SELECT COUNT(*) FROM pg_locks WHERE NOT granted") == 0);
		}
	}

	@Test
	void cancelledStatementsNeedNoNewLogin() throws SQLException {
		this.database.execute("ALTER DATABASE %s SET statement_timeout = 1000".formatted(this.database.name()));
		KvServer instance = startInstance();
		try (Connection other = server.connect(this.database.name()); Statement statement = other.createStatement()) {
			server.execute("postgres", "ALTER DATABASE %s ALLOW_CONNECTIONS false".formatted(this.database.name()));
			other.setAutoCommit(false);
			statement.execute("LOCK TABLE kv_store");
			await().until(() -> metric(instance, FAILURES) >= 3);
		}

		await().ignoreExceptionsInstanceOf(KvException.class).until(() -> put(instance, "key", "") > 0);
	}

	@Test
	void uncheckedExceptionOfTheDriverOnlyFailsOneRound() {
		AtomicBoolean failing = new AtomicBoolean();
		this.database.useDataSources((config) -> new HikariDataSource(config) {
			@Override
			public Connection getConnection() throws SQLException {
				if (Thread.currentThread().getName().equals("kv-apply") && failing.getAndSet(false)) {
					throw new UnsupportedOperationException();
				}
				return super.getConnection();
			}
		});
		KvServer instance = startInstance();

		failing.set(true);

		assertThat(put(instance, "key", "")).isEqualTo(2);
		assertThat(value(instance, "key")).isEmpty();
		assertThat(metric(instance, FAILURES)).isOne();
	}

	@Test
	void emptiedTablesAreExplained() {
		KvServer instance = startInstance();
		this.database.execute("DELETE FROM kv_store", "DELETE FROM kv_log", "DELETE FROM kv_snapshot");
		await().until(() -> instance.health().reason().contains("cleanup of a test"));

		instance.close();
		this.database.execute("TRUNCATE kv_store, kv_log, kv_snapshot");
		assertThat(put(startInstance(), "key", "")).isEqualTo(2);
	}

	private long backends() {
		return this.database.number("SELECT COUNT(*) FROM pg_stat_activity WHERE application_name = 'kv-server' "
				+ "AND datname = current_database()");
	}

	private static JdbcDatabase database(KvServer instance) {
		return (JdbcDatabase) requireNonNull(instance.options().store().database());
	}

	private static StorePool pool(KvServer instance) {
		return (StorePool) database(instance).dataSource();
	}

}
