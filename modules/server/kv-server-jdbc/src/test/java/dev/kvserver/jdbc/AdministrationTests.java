package dev.kvserver.jdbc;

import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvException;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.jdbc.Instances.grant;
import static dev.kvserver.jdbc.Instances.join;
import static dev.kvserver.jdbc.Instances.put;
import static dev.kvserver.jdbc.Instances.value;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Follows the manual's advice for the administrator of PostgreSQL. */
class AdministrationTests extends OnPostgres {

	@Test
	void roleWithTheLeastPrivilegesAndStrictSettingsSuffices() {
		this.instances.start().close();
		this.instances.execute("""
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
				""".formatted(this.instances.database(), DatabaseServer.PASSWORD));
		this.instances.rewriteUrls((url) -> url + "?user=shop");

		KvServer first = this.instances.start();
		KvServer second = this.instances.start();

		assertThat(put(first, "key", "")).isEqualTo(2);
		assertThat(this.instances
			.number("SELECT COUNT(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'shop'"))
			.isPositive();
		assertThat(put(second, "key", "")).isEqualTo(3);
	}

	@Test
	void databaseMovesWithADumpWhileInstancesRun() {
		KvServer moved = this.instances.start();
		KvServer late = this.instances.start();
		long lease = grant(moved, 600);
		long revision = put(moved, "key", "old");
		String database = this.instances.database();
		try (Postgres next = Postgres.create("fsync=off")) {
			next.execute("postgres", "CREATE DATABASE " + database);

			server.execute("postgres", "ALTER DATABASE " + database + " SET default_transaction_read_only = on",
					"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + database + "'");
			server.copyDatabase(database, next, database);
			this.instances.network(moved).redirect(next.port());

			await().ignoreExceptionsInstanceOf(KvException.class)
				.until(() -> join(moved.store().leaseKeepAlive(lease)).getTTL() == 600);
			assertThat(put(moved, "key", "new")).isEqualTo(revision + 1);
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> value(late, "key"));
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> put(late, "other", ""));
			this.instances.network(late).redirect(next.port());
			await().ignoreExceptionsInstanceOf(KvException.class).until(() -> value(late, "key").equals("new"));
			assertThat(Instances.metric(late, "kvserver_database_losses_total")).isZero();
			this.instances.close();
		}
	}

	@Test
	void copyWithoutTheTablesGetsANewStore() {
		KvServer production = this.instances.start();
		put(production, "session", "secret");
		try (Instances staging = new Instances(server)) {
			server.copyDatabase(this.instances.database(), server, staging.database(), "--exclude-table=*.kv_*");

			KvServer instance = staging.start();

			assertThat(value(instance, "session")).isEmpty();
			assertThat(instance.status().clusterId()).isNotEqualTo(production.status().clusterId());
		}
	}

	@Test
	void fullCopyHasTheDataUntilItsTablesAreDropped() {
		put(this.instances.start(), "session", "secret");
		try (Instances staging = new Instances(server)) {
			server.copyDatabase(this.instances.database(), server, staging.database());
			try (KvServer instance = staging.start()) {
				assertThat(value(instance, "session")).isEqualTo("secret");
			}

			staging.execute("DROP TABLE kv_store, kv_log, kv_snapshot");

			assertThat(value(staging.start(), "session")).isEmpty();
		}
	}

}
