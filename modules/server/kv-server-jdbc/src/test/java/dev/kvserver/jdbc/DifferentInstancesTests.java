package dev.kvserver.jdbc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

import com.google.common.io.Resources;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.OtherRelease;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.FormatFixtures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Instances with other settings or releases, and the ways into a database. */
class DifferentInstancesTests extends OnPostgres {

	private static final String LARGE = "x".repeat(1 << 20);

	private static final Build OLD = new Build("1.0", 1, 1, 1);

	private static final Build READING = new Build("2.0", 1, 1, 2);

	private static final Build NEW = new Build("3.0", 1, 2, 2);

	@Test
	void quotaOfOneInstanceLimitsTheWritesOfAllInstances() {
		KvServer large = startInstance();
		KvServer small = startInstance((database, options) -> options.memoryBytes(64 << 20)
			.store(options.build().store().toBuilder().quotaBytes(18 << 20).build()));
		assertThat(value(large, "key")).isEmpty();

		List<CompletableFuture<PutResponse>> writes = IntStream.range(0, 40)
			.mapToObj((i) -> large.store().put(putOf("key" + i, LARGE)))
			.toList();

		assertFails(writes.get(39), EtcdError.NO_SPACE);
		assertThat(value(small, "key0")).isEqualTo(LARGE);
		assertThat(small.status().space().size()).isLessThan(21 << 20);
		assertThat(large.status().alarms()).extracting(AlarmMember::getAlarm).containsExactly(AlarmType.NOSPACE);

		TxnRequest.Builder copies = TxnRequest.newBuilder();
		IntStream.range(0, 8)
			.mapToObj((i) -> putOf("key" + i, "").toBuilder().setIgnoreValue(true))
			.forEach((copy) -> copies.addSuccessBuilder().setRequestPut(copy));
		IntStream.range(8, 40).forEach((i) -> large.store().delete("key" + i, TIMEOUT));
		large.admin().compact();
		await().until(() -> large.status().alarms().isEmpty());
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> join(large.store().txn(copies.build())));
	}

	@Test
	void quotaLeavesNoAlarmOfAnInstanceThatIsGone() {
		KvServer first = startWithQuota();
		put(first, "key", LARGE);
		assertFails(first.store().put(putOf("more", LARGE)), EtcdError.NO_SPACE);
		first.close();

		KvServer second = startWithQuota();
		second.store().delete("key", TIMEOUT);

		await().ignoreExceptionsInstanceOf(EtcdException.class).until(() -> put(second, "more", LARGE) > 0);
	}

	private KvServer startWithQuota() {
		return startInstance((database, options) -> options.earlyCompaction(true)
			.store(options.build().store().toBuilder().quotaBytes(3 << 19).build()));
	}

	@Test
	void formatLevelRisesOnceTheOlderReleaseHasLeft() {
		KvServer older = start(READING, 0);
		assertLevelStays(older);
		KvServer next = start(NEW, 0);
		put(next, "key", "value");
		assertThat(value(older, "key")).isEqualTo("value");
		assertThat(ServerInternals.of(next).formats().level()).isEqualTo(1);

		older.close();

		await().until(() -> ServerInternals.of(next).formats().level() == 2);
		assertThatExceptionOfType(UnsupportedFormatException.class).isThrownBy(() -> start(OLD, 0))
			.withMessageContainingAll("format level 2", "too old");
		assertThat(next.status().members()).hasSize(1);
	}

	@Test
	void formatLevelStaysAfterAnUpgradeThatSkipsARelease() {
		start(OLD, 0).close();
		KvServer upgraded = start(NEW, 0);
		assertLevelStays(upgraded);
		upgraded.close();
		KvServer restarted = start(NEW, 0);
		assertLevelStays(restarted);
		start(OLD, 0).close();
		restarted.close();

		KvServer allowed = start(NEW, 2);

		await().until(() -> ServerInternals.of(allowed).formats().level() == 2);
	}

	/** Waits longer than the interval at which the leader compares the builds. */
	private static void assertLevelStays(KvServer server) {
		await().during(Duration.ofMillis(1_200))
			.until(() -> server.status().leaderId() != 0 && ServerInternals.of(server).formats().level() == 1);
	}

	@Test
	void releaseThatCannotWriteTheActiveLevelIsRefused() {
		start(OLD, 0);

		assertThatExceptionOfType(UnsupportedFormatException.class)
			.isThrownBy(() -> start(new Build("4.0", 2, 2, 2), 0))
			.withMessageContaining("too new");
	}

	private KvServer start(Build build, int maxLevel) {
		this.cluster.openWith((member, options) -> OtherRelease.open(options.build(), build));
		return startInstance((database, options) -> options.maxFormatLevel(maxLevel));
	}

	@Test
	void snapshotOfAnInstanceRestoresIntoEmptyTablesOnce(@TempDir Path directory) throws IOException {
		KvServer source = startInstance();
		long revision = put(source, "key", "saved");
		long lease = grant(source, 600);
		this.database.execute("CREATE SCHEMA \"My-Shop\"");
		Path file = source.saveSnapshot(directory.resolve("snapshot.db")).file();
		BiConsumer<JdbcDatabase.Builder, KvServerOptions.Builder> restoring = (database, options) -> {
			database.tablePrefix("\"My-Shop\".restored_");
			options.store(options.build().store().toBuilder().restore(RestoreOptions.of(file)).build());
		};

		KvServer first = startInstance(restoring);

		assertThat(get(first, "key").getModRevision()).isEqualTo(revision);
		assertThat(join(first.store().leaseKeepAlive(lease)).getTTL()).isEqualTo(600);
		put(first, "key", "changed");
		assertThat(value(startInstance(restoring), "key")).isEqualTo("changed");
		assertThat(value(source, "key")).isEqualTo("saved");
	}

	@Test
	void shippedScriptAndTheDocumentedPrivilegesSuffice() throws IOException {
		String user = this.database.name() + "_user";
		BiConsumer<JdbcDatabase.Builder, KvServerOptions.Builder> restricted = (database, options) -> database
			.initializeSchema(false);
		this.database.configurePools((pool) -> pool.setUsername(user));
		this.database.execute("CREATE USER %s PASSWORD '%s'".formatted(user, DatabaseServer.PASSWORD));
		String script = "dev/kvserver/jdbc/schema-postgresql.sql";
		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> startInstance(restricted))
			.withMessageContainingAll("tables of the store are missing", script);
		assertThatExceptionOfType(StorageException.class).isThrownBy(this::startInstance)
			.withMessageContainingAll("permission denied", script);

		this.database.execute(Resources.toString(Resources.getResource(script), StandardCharsets.UTF_8),
				"GRANT SELECT, INSERT, UPDATE, DELETE ON kv_store, kv_log, kv_snapshot TO " + user);

		assertThat(put(startInstance(restricted), "key", "")).isEqualTo(2);
	}

	@Test
	void membersCannotBeChanged() {
		KvServer first = startInstance();
		String other = startInstance().options().name();
		assertThat(value(first, "key")).isEmpty();

		assertThatThrownBy(() -> first.admin().remove(other)).hasMessageContaining("the store is in a database");
	}

	/** The fixture has the rows of the three tables, as SQL. */
	@Test
	void tablesOfEachFormatLevelCanBeRead(@TempDir Path work) throws Exception {
		FormatFixtures.checkFiles("database", work, (level, directory) -> {
			KvServer source = KvServer.open(KvServerOptions.builder().build());
			put(source, "in the snapshot", "1");
			Path file = source.saveSnapshot(work.resolve("snapshot.db")).file();
			source.close();
			try (KvServer writer = startInstance((database, options) -> options.name("fixture")
				.store(options.build()
					.store()
					.toBuilder()
					.quotaBytes(30 << 20)
					.copyDirectory(work.resolve("writer"))
					.keyQuotaBytes(20 << 20)
					.restore(RestoreOptions.of(file))
					.build()))) {
				put(writer, "in the log", "2");
				join(writer.store().leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build()));
				join(writer.store().leaseKeepAlive(7));
			}
			Files.write(directory.resolve("rows.sql"), dump());
		}, (level, directory) -> {
			startInstance().close();
			this.database.execute("TRUNCATE kv_store, kv_log, kv_snapshot",
					Files.readString(directory.resolve("rows.sql")));
			try (KvServer reader = startInstance((database, options) -> options
				.store(options.build().store().toBuilder().copyDirectory(work.resolve("reader")).build()))) {
				assertThat(value(reader, "in the snapshot")).isEqualTo("1");
				assertThat(limits(reader)).extracting(SpaceLimit::getCapacityBytes)
					.containsExactly(30L << 20, 20L << 20);
				assertThat(value(reader, "in the log")).isEqualTo("2");
				assertThat(join(reader.store().leaseKeepAlive(7)).getTTL()).isEqualTo(600);
			}
		});
	}

	private List<String> dump() throws SQLException {
		List<String> lines = new ArrayList<>();
		for (String table : List.of("kv_store", "kv_log", "kv_snapshot")) {
			try (Connection connection = server.connect(this.database.name());
					ResultSet rows = connection.createStatement().executeQuery("SELECT t::TEXT FROM " + table + " t")) {
				while (rows.next()) {
					lines.add("INSERT INTO %1$s SELECT ('%2$s'::%1$s).*;".formatted(table, rows.getString(1)));
				}
			}
		}
		return lines;
	}

}
