package dev.kvserver.jdbc;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.MySql;

import static dev.kvserver.jdbc.OnPostgres.putOf;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What the manual tells the administrators of MySQL and of MariaDB. */
@Tag("mysql")
class MySqlAdministrationTests {

	@Nested
	class OnMySql extends Advice {

		@Override
		DatabaseServer createServer() {
			MySql server = MySql.create();
			server.execute("mysql", "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'");
			return server;
		}

		@Override
		String semiSynchronous() {
			return "rpl_semi_sync_source_";
		}

	}

	@Nested
	class OnMariaDb extends Advice {

		@Override
		DatabaseServer createServer() {
			return MariaDb.create("--log-bin=binlog");
		}

		@Override
		String semiSynchronous() {
			return "rpl_semi_sync_master_";
		}

		@Test
		void waitForAReplicaThatIsGivenUpEndsOnTheServer() {
			this.database.rewriteUrls((url) -> withDriver("mariadb", url));
			KvServer instance = startInstance();
			set("rpl_semi_sync_master_wait_point = AFTER_COMMIT");
			set("rpl_semi_sync_master_timeout = 4294967295");
			set("rpl_semi_sync_master_enabled = ON");

			await().until(() -> metric(instance, "kvserver_database_failures_total") >= 3);

			assertThat(this.database
				.number("SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'"))
				.isLessThan(2);
		}

	}

	/** The server has a binary log, and no replica. */
	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	abstract static class Advice extends OnDatabase {

		private DatabaseServer server;

		abstract DatabaseServer createServer();

		/** Returns the prefix of the variables for semi-synchronous replication. */
		abstract String semiSynchronous();

		@BeforeAll
		void startServer() {
			this.server = createServer();
		}

		@AfterAll
		void stopServer() {
			this.server.close();
		}

		@BeforeEach
		void createDatabase() {
			this.database = new SharedDatabase(this.server);
		}

		@AfterEach
		void stopInstances() {
			set(semiSynchronous() + "enabled = OFF");
			set("binlog_format = 'ROW'");
			set("read_only = OFF");
			closeClusterAndDatabase();
		}

		void set(String assignment) {
			this.database.execute("SET GLOBAL " + assignment);
		}

		@Test
		void documentedPrivilegesSuffice() {
			this.database.execute("CREATE USER shop IDENTIFIED BY '" + DatabaseServer.PASSWORD + "'",
					"GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON * TO shop");
			// This driver prefers the user of the URL.
			this.database
				.rewriteUrls((url) -> withDriver("mariadb", url) + (url.contains("?") ? "&" : "?") + "user=shop");
			startInstance().close();
			this.database.execute("REVOKE CREATE ON * FROM shop");

			assertThat(put(startInstance(), "key", "")).isEqualTo(2);
			assertThat(this.database.number("SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'shop'"))
				.isPositive();
		}

		static String withDriver(String driver, String url) {
			return url.replaceFirst("mysql|mariadb", driver);
		}

		@Test
		void binaryLogMustNotConsistOfStatements() {
			set("binlog_format = 'STATEMENT'");
			assertThatExceptionOfType(StorageException.class).isThrownBy(this::startInstance)
				.withMessageMatching("(?is).*binlog_format.*");

			set("binlog_format = 'MIXED'");
			assertThat(put(startInstance(), "key", "")).isEqualTo(2);
		}

		@Test
		void readOnlyServerConfirmsNoWriteEvenOfAPrivilegedUser() {
			KvServer instance = startInstance();

			set("read_only = ON");

			assertThatExceptionOfType(KvException.class).isThrownBy(() -> put(instance, "key", ""));
		}

		@Test
		void writeIsConfirmedWithoutAReplicaAfterTheTimeoutOfTheDatabase() {
			KvServer instance = startInstance();

			waitForAReplica(500);

			assertThat(put(instance, "key", "")).isEqualTo(2);
		}

		@ParameterizedTest
		@ValueSource(strings = { "mysql", "mariadb" })
		void noWriteIsConfirmedWhileTheDatabaseWaitsForAReplica(String driver) {
			this.database.rewriteUrls((url) -> withDriver(driver, url));
			assertUnconfirmedDespite(() -> {
			});
		}

		@Test
		void killOfTheWaitingConnectionConfirmsNothing() {
			String waiting = "SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%' "
					+ "AND db = DATABASE()";
			assertUnconfirmedDespite(() -> this.database.execute("KILL CONNECTION "
					+ await("the commit").until(() -> this.database.number(waiting), (id) -> id != 0)));
		}

		private void assertUnconfirmedDespite(Runnable meanwhile) {
			KvServer instance = startInstance();
			CompletableFuture<Boolean> held = this.database.network(instance)
				.holdWithin(DatabaseServer.statementWith("unsafe"), Integer.MAX_VALUE);
			CompletableFuture<PutResponse> write = instance.store().put(putOf("key", "unsafe"));
			join(held);

			waitForAReplica(4_294_967_295L);
			this.database.network(instance).release();
			meanwhile.run();

			assertThatExceptionOfType(KvException.class).isThrownBy(() -> join(write));
			this.server.crash();
			this.server.start();
			await().ignoreExceptionsInstanceOf(KvException.class).until(() -> put(instance, "next", "") > 0);
			assertThat(get(instance, "key").getVersion()).as("committed by the restart, without a replica").isOne();
		}

		private void waitForAReplica(long millis) {
			set(semiSynchronous() + "wait_point = AFTER_SYNC");
			set(semiSynchronous() + "timeout = " + millis);
			set(semiSynchronous() + "enabled = ON");
		}

	}

}
