package dev.kvserver.jdbc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What instances do if the database loses, damages or delays rows. */
class DatabaseFailureTests extends OnPostgres {

	private static final String LOSSES = "kvserver_database_losses_total";

	@Test
	void promotedStandbyThatLaggedContinuesAboveAllRevisions() {
		KvServer first = startInstance();
		KvServer second = startInstance();
		put(first, "kept", "on both");
		try (Postgres standby = server.laggingStandby()) {
			long given = put(first, "lost", "on the primary");
			assertThat(value(second, "lost")).isNotEmpty();
			CompletableFuture<RuntimeException> ended = watchUntilEnd(second);

			this.database.redirect(standby.port());
			await("an outage").until(() -> first.health().reason().contains("cannot be used"));
			assertThat(metric(first, LOSSES)).isZero();
			standby.promote();

			assertThat(putWhenPossible(second, "next")).isGreaterThan(given);
			assertThat(putWhenPossible(first, "next")).isGreaterThan(given);
			assertThat(List.of(first, second)).allSatisfy((instance) -> {
				assertThat(value(instance, "kept")).isEqualTo("on both");
				assertThat(value(instance, "lost")).isEmpty();
				assertThat(metric(instance, LOSSES)).isEqualTo(1);
				assertThat(instance.status().compactRevision()).isGreaterThan(given);
			});
			assertThat(ended).isCompleted();
		}
	}

	private static CompletableFuture<RuntimeException> watchUntilEnd(KvServer instance) {
		CompletableFuture<RuntimeException> ended = new CompletableFuture<>();
		instance.store()
			.watch(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("lost")).build(),
					new KvStore.WatchListener() {

						@Override
						public void onResponse(WatchResponse response) {
						}

						@Override
						public void onEnded(RuntimeException cause) {
							ended.complete(cause);
						}

					});
		return ended;
	}

	private static long putWhenPossible(KvServer instance, String key) {
		return await().ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> put(instance, key, ""), (revision) -> true);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void unaffectedInstanceWaitsForOneThatHasLostWrites(boolean startsLater) {
		KvServer ahead = startInstance();
		KvServer running = startInstance();
		this.database.network(running).hold();
		try (Postgres standby = server.laggingStandby()) {
			long given = put(ahead, "lost", "");
			standby.promote();
			this.database.network(ahead).hold();
			this.database.redirect(standby.port());
			this.database.network(running).release();
			KvServer behind = startsLater ? startInstance() : running;
			this.cluster.awaitReady(behind);
			assertThat(value(behind, "lost")).isEmpty();

			CompletableFuture<PutResponse> write = behind.store().put(putOf("next", ""));
			assertThat(value(behind, "next")).isEmpty();
			this.database.network(ahead).release();

			assertThat(join(write).getHeader().getRevision()).isGreaterThan(given);
			assertThat(metric(behind, LOSSES)).isZero();
		}
	}

	@Test
	void smallRevisionsStaySmallAfterAStartAndALoss() {
		KvServer first = startInstance();
		long small = put(first, "kept", "");
		KvServer survivor = startInstance(
				(database, options) -> options.continueRevisions(true).keepSmallRevisions(true));
		assertThat(put(survivor, "kept", "")).isEqualTo(small + 1);
		first.close();
		long given = loseAWriteUnnoticed(survivor);

		this.database.network(survivor).release();

		assertThat(putWhenPossible(survivor, "next")).isStrictlyBetween(given, (long) Integer.MAX_VALUE);
	}

	@Test
	void lossIsFoundAlthoughAnotherInstanceHasWrittenMoreSince() {
		KvServer survivor = startInstance();
		long given = loseAWriteUnnoticed(survivor);
		KvServer fresh = startInstance();
		for (int i = 0; i < 20; i++) {
			put(fresh, "new", "");
		}

		this.database.network(survivor).release();

		assertThat(putWhenPossible(survivor, "next")).isGreaterThan(given + 1_000_000);
		assertThat(value(survivor, "lost")).isEmpty();
		assertThat(get(survivor, "new").getVersion()).isEqualTo(20);
	}

	/** Freezes an instance and deletes its last write, whose revision is returned. */
	private long loseAWriteUnnoticed(KvServer instance) {
		long restored = this.database.number("SELECT MAX(seq) FROM kv_log");
		long given = put(instance, "lost", "old");
		this.database.network(instance).hold();
		this.database.execute("DELETE FROM kv_log WHERE seq > " + restored);
		return given;
	}

	@Test
	void instancesLeaveTheTablesAloneDuringARestore() {
		KvServer instance = startInstance();
		put(instance, "kept", "in the backup");
		List<String> tables = List.of("kv_log", "kv_snapshot", "kv_store");
		tables.forEach((table) -> this.database.execute("CREATE TABLE saved_%1$s AS TABLE %1$s".formatted(table)));
		long given = put(instance, "lost", "");

		this.database.execute("TRUNCATE " + String.join(", ", tables),
				"ALTER TABLE kv_store DROP CONSTRAINT kv_store_pkey");
		await().until(() -> instance.health().reason().contains("as during a restore"));
		assertThat(instance.health().up()).as("an outage, and no failure").isTrue();
		assertThatThrownBy(this::startInstance).hasMessageContaining("as during a restore");
		tables.forEach((table) -> this.database.execute("INSERT INTO %1$s TABLE saved_%1$s".formatted(table)));

		assertThat(putWhenPossible(instance, "next")).isGreaterThan(given);
		assertThat(value(instance, "kept")).isEqualTo("in the backup");
	}

	@Test
	void lossIsFoundAlthoughASnapshotHasReplacedTheRowsSince() {
		KvServer survivor = startInstance();
		long given = loseAWriteUnnoticed(survivor);
		KvServer fresh = startInstance();
		await("a new term").until(() -> fresh.status().leaderId() == fresh.status().memberId());
		IntStream.range(0, 20).forEach((i) -> put(fresh, "new", ""));
		long written = this.database.number("SELECT MAX(seq) FROM kv_log");
		this.database.execute("UPDATE kv_snapshot SET payload = payload || '0'::BYTEA");
		await("a snapshot in place of the damaged one").until(() -> {
			this.database.execute("UPDATE kv_snapshot SET created = '2020-01-01' WHERE part = 0");
			return this.database.number("SELECT MIN(seq) FROM kv_log") >= written;
		});

		this.database.network(survivor).release();

		assertThat(putWhenPossible(survivor, "next")).isGreaterThan(given + 1_000_000);
	}

	@Test
	void databaseThatRefusesWritesIsAnOutage() {
		KvServer instance = startInstance();
		this.database.execute("ALTER TABLE kv_log ADD CONSTRAINT full_disk CHECK (seq < 0) NOT VALID");

		await().until(() -> instance.health().reason().contains("full_disk"));

		this.database.execute("ALTER TABLE kv_log DROP CONSTRAINT full_disk");
		this.cluster.awaitReady(instance);
		assertThat(put(instance, "key", "")).isEqualTo(2);
	}

	@Test
	void connectionOnWhichNothingCanBeSentIsGivenUp() {
		this.database.rewriteUrls((url) -> url + "?sendBufferSize=8192");
		KvServer instance = startInstance();
		CompletableFuture<Boolean> frozen = this.database.network(instance)
			.holdWithin(DatabaseServer.statementWith("blocked"), 1);

		CompletableFuture<PutResponse> write = instance.store().put(putOf("blocked", "x".repeat(1 << 20)));
		join(frozen);

		await().until(() -> metric(instance, "kvserver_database_failures_total") > 0);
		assertThat(write.isDone() && !write.isCompletedExceptionally()).as("acknowledged").isFalse();
	}

	@Test
	void procedureThatADumpOfTheTablesLacksIsCreatedAgain() {
		startInstance().close();
		this.database.execute("DROP PROCEDURE kv_append");

		assertThat(put(startInstance(), "key", "")).isEqualTo(2);
	}

	@Test
	void minRevisionRaisesTheRevisionOnce() {
		KvServer first = startInstance();
		put(first, "key", "kept");
		long term = first.status().term();

		KvServer raised = startInstance((database, options) -> database.minRevision(5_000));

		assertThat(put(raised, "next", "")).isEqualTo(5_001);
		assertThat(value(raised, "key")).isEqualTo("kept");
		await("a new term for the leases").until(() -> raised.status().term() > term);
		assertThat(put(startInstance((database, options) -> database.minRevision(5_000)), "next", "")).isEqualTo(5_002);
	}

	@Test
	void rowThatArrivesAfterItsConnectionWasGivenUpIsNotAppliedAgain() {
		KvServer instance = startInstance();
		put(instance, "key", "once");
		this.database.execute("""
				INSERT INTO kv_snapshot (id, part, seq, row_id, checksum, payload)
				SELECT 0, -1, seq, id, 0, payload FROM kv_log WHERE POSITION('once'::BYTEA IN payload) > 0""", """
				DO 'DECLARE late kv_snapshot; BEGIN SELECT * INTO late FROM kv_snapshot WHERE part = -1;
				CALL kv_append(late.row_id, 0, late.payload,
					(EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000)::BIGINT); END'""");

		assertThat(this.database.number("SELECT COUNT(*) FROM kv_log WHERE POSITION('once'::BYTEA IN payload) > 0"))
			.isEqualTo(2);
		assertThat(get(instance, "key").getVersion()).isEqualTo(1);
	}

	@Test
	void damagedRowStopsARunningInstanceUntilItIsRepaired() {
		KvServer writer = startInstance();
		KvServer reader = startInstance();
		reader.listen();
		this.database.network(reader).hold();
		put(writer, "first", "");
		put(writer, "key", "intact");
		String row = " WHERE POSITION('intact'::BYTEA IN payload) > 0";
		this.database.execute("UPDATE kv_log SET payload = payload || '0'::BYTEA" + row);
		this.database.network(reader).release();

		await().until(() -> !reader.health().up());
		assertThat(reader.health().reason()).contains("of the table kv_log is damaged");
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> value(reader, "key"));
		await().until(() -> reader.health().reason().startsWith("reopening failed"));
		assertThat(Thread.getAllStackTraces().keySet()).as("a thread that keeps the JVM running")
			.anyMatch((thread) -> thread.getName().startsWith("kv-") && !thread.isDaemon());

		this.database.execute("UPDATE kv_log SET payload = SUBSTRING(payload FOR LENGTH(payload) - 1)" + row);
		await().ignoreExceptionsInstanceOf(EtcdException.class).until(() -> value(reader, "key").equals("intact"));
	}

	@Test
	void commitsAreDurableWhateverTheDefaultOfTheDatabase() {
		try (Postgres careless = Postgres.create("synchronous_commit=off", "wal_writer_delay=10s");
				SharedDatabase onIt = new SharedDatabase(careless)) {
			KvServer instance = this.cluster.join(onIt.instance());
			put(instance, "key", "acknowledged");

			careless.crash();
			careless.start();

			assertThat(value(this.cluster.join(onIt.instance()), "key")).isEqualTo("acknowledged");
		}
	}

}
