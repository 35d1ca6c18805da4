package dev.kvserver.jdbc;

import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvException;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Follows the manual's advice for the administrator of PostgreSQL. */
class AdministrationTests extends OnPostgres {

	@Test
	void roleWithTheLeastPrivilegesAndStrictSettingsSuffices() {
		startInstance().close();
		this.database.execute("""
				REVOKE ALL ON DATABASE %1$s FROM PUBLIC;
				REVOKE ALL ON SCHEMA public FROM PUBLIC;
				REVOKE ALL ON PROCEDURE kv_append FROM PUBLIC;
				CREATE USER shop PASSWORD '%2$s';
				GRANT CONNECT ON DATABASE %1$s TO shop;
				GRANT USAGE ON SCHEMA public TO shop;
				GRANT SELECT, INSERT, UPDATE, DELETE ON kv_store, kv_log, kv_snapshot TO shop;
				GRANT EXECUTE ON PROCEDURE kv_append TO shop;
				ALTER ROLE shop SET statement_timeout = '2s';
				ALTER ROLE shop SET lock_timeout = '1s';
				ALTER ROLE shop SET idle_in_transaction_session_timeout = '1s';
				ALTER ROLE shop SET idle_session_timeout = '1s';
				ALTER ROLE shop SET default_transaction_isolation = serializable;
				""".formatted(this.database.name(), DatabaseServer.PASSWORD));
		this.database.rewriteUrls((url) -> url + "?user=shop");

		KvServer first = startInstance();
		KvServer second = startInstance();

		assertThat(put(first, "key", "")).isEqualTo(2);
		assertThat(this.database
			.number("SELECT COUNT(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'shop'"))
			.isPositive();
		assertThat(put(second, "key", "")).isEqualTo(3);
	}

	@Test
	void databaseMovesWithADumpWhileInstancesRun() {
		KvServer moved = startInstance();
		KvServer late = startInstance();
		long lease = grant(moved, 600);
		long revision = put(moved, "key", "old");
		String database = this.database.name();
		try (Postgres next = Postgres.create("fsync=off")) {
			next.execute("postgres", "CREATE DATABASE " + database);

			server.execute("postgres", "ALTER DATABASE " + database + " SET default_transaction_read_only = on",
					"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + database + "'");
			server.copyDatabase(database, next, database);
			this.database.network(moved).redirect(next.port());

			await().ignoreExceptionsInstanceOf(KvException.class)
				.until(() -> join(moved.store().leaseKeepAlive(lease)).getTTL() == 600);
			assertThat(put(moved, "key", "new")).isEqualTo(revision + 1);
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> value(late, "key"));
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> put(late, "other", ""));
			this.database.network(late).redirect(next.port());
			await().ignoreExceptionsInstanceOf(KvException.class).until(() -> value(late, "key").equals("new"));
			assertThat(metric(late, "kvserver_database_losses_total")).isZero();
			closeClusterAndDatabase();
		}
	}

	@Test
	void copyWithoutTheTablesGetsANewStore() {
		KvServer production = startInstance();
		put(production, "session", "secret");
		try (SharedDatabase staging = new SharedDatabase(server)) {
			server.copyDatabase(this.database.name(), server, staging.name(), "--exclude-table=*.kv_*");

			KvServer instance = this.cluster.join(staging.instance());

			assertThat(value(instance, "session")).isEmpty();
			assertThat(instance.status().clusterId()).isNotEqualTo(production.status().clusterId());
		}
	}

	@Test
	void fullCopyHasTheDataUntilItsTablesAreDropped() {
		put(startInstance(), "session", "secret");
		try (SharedDatabase staging = new SharedDatabase(server)) {
			server.copyDatabase(this.database.name(), server, staging.name());
			try (KvServer instance = this.cluster.join(staging.instance())) {
				assertThat(value(instance, "session")).isEqualTo("secret");
			}

			staging.execute("DROP TABLE kv_store, kv_log, kv_snapshot");

			assertThat(value(this.cluster.join(staging.instance()), "session")).isEmpty();
		}
	}

}
