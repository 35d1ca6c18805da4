package dev.kvserver.jdbc;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Postgres;

import static dev.kvserver.jdbc.Instances.get;
import static dev.kvserver.jdbc.Instances.join;
import static dev.kvserver.jdbc.Instances.put;
import static dev.kvserver.jdbc.Instances.value;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What instances do if the database loses, damages or delays rows. */
class DatabaseFailureTests extends OnPostgres {

	private static final String LOSSES = "kvserver_database_losses_total";

	@Test
	void promotedStandbyThatLaggedContinuesAboveAllRevisions() {
		KvServer first = this.instances.start();
		KvServer second = this.instances.start();
		put(first, "kept", "on both");
		try (Postgres standby = server.laggingStandby()) {
			long given = put(first, "lost", "on the primary");
			assertThat(value(second, "lost")).isNotEmpty();
			CompletableFuture<RuntimeException> ended = watchUntilEnd(second);

			this.instances.redirect(standby.port());
			await("an outage").until(() -> first.health().reason().contains("cannot be used"));
			assertThat(Instances.metric(first, LOSSES)).isZero();
			standby.promote();

			assertThat(putWhenPossible(second, "next")).isGreaterThan(given);
			assertThat(putWhenPossible(first, "next")).isGreaterThan(given);
			assertThat(List.of(first, second)).allSatisfy((instance) -> {
				assertThat(value(instance, "kept")).isEqualTo("on both");
				assertThat(value(instance, "lost")).isEmpty();
				assertThat(Instances.metric(instance, LOSSES)).isEqualTo(1);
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
		return await().ignoreExceptionsInstanceOf(EtcdException.class)
			.until(() -> put(instance, key, ""), (revision) -> true);
	}

	@Test
	void instanceThatHasLostNothingWaitsForOneThatHas() {
		KvServer ahead = this.instances.start();
		KvServer behind = this.instances.start();
		this.instances.network(behind).freeze();
		try (Postgres standby = server.laggingStandby()) {
			long given = put(ahead, "lost", "");
			standby.promote();
			this.instances.network(ahead).freeze();
			this.instances.redirect(standby.port());
			this.instances.network(behind).thaw();
			assertThat(value(behind, "lost")).isEmpty();

			CompletableFuture<PutResponse> write = behind.store().put(putOf("next", ""));
			assertThat(value(behind, "next")).isEmpty();
			this.instances.network(ahead).thaw();

			assertThat(join(write).getHeader().getRevision()).isGreaterThan(given);
			assertThat(Instances.metric(behind, LOSSES)).isZero();
		}
	}

	@Test
	void lossIsFoundAlthoughAnotherInstanceHasWrittenMoreSince() {
		KvServer survivor = this.instances.start();
		long restored = this.instances.number("SELECT MAX(seq) FROM kv_log");
		long given = put(survivor, "lost", "old");
		this.instances.network(survivor).freeze();
		this.instances.execute("DELETE FROM kv_log WHERE seq > " + restored);
		KvServer fresh = this.instances.start();
		for (int i = 0; i < 20; i++) {
			put(fresh, "new", "");
		}

		this.instances.network(survivor).thaw();

		assertThat(putWhenPossible(survivor, "next")).isGreaterThan(given + 1_000_000);
		assertThat(value(survivor, "lost")).isEmpty();
		assertThat(get(survivor, "new").getVersion()).isEqualTo(20);
	}

	@Test
	void minRevisionRaisesTheRevisionOnce() {
		put(this.instances.start(), "key", "kept");

		KvServer raised = this.instances.start((database, options) -> database.minRevision(5_000));

		assertThat(put(raised, "next", "")).isEqualTo(5_001);
		assertThat(value(raised, "key")).isEqualTo("kept");
		assertThat(put(this.instances.start((database, options) -> database.minRevision(5_000)), "next", ""))
			.isEqualTo(5_002);
	}

	@Test
	void rowThatArrivesAfterItsConnectionWasGivenUpIsNotAppliedAgain() {
		KvServer instance = this.instances.start();
		put(instance, "key", "once");
		this.instances.execute("""
				INSERT INTO kv_snapshot (id, part, seq, row_id, checksum, payload)
				SELECT 0, -1, seq, id, 0, payload FROM kv_log WHERE POSITION('once'::BYTEA IN payload) > 0""", """
				DO 'DECLARE late kv_snapshot; BEGIN SELECT * INTO late FROM kv_snapshot WHERE part = -1;
				CALL kv_append(late.row_id, 0, late.payload,
					(EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000)::BIGINT); END'""");

		assertThat(this.instances.number("SELECT COUNT(*) FROM kv_log WHERE POSITION('once'::BYTEA IN payload) > 0"))
			.isEqualTo(2);
		assertThat(get(instance, "key").getVersion()).isEqualTo(1);
	}

	@Test
	void damagedRowStopsARunningInstanceUntilItIsRepaired() {
		KvServer writer = this.instances.start();
		KvServer reader = this.instances.start();
		this.instances.network(reader).freeze();
		put(writer, "first", "");
		put(writer, "key", "intact");
		String row = " WHERE POSITION('intact'::BYTEA IN payload) > 0";
		this.instances.execute("UPDATE kv_log SET payload = payload || '0'::BYTEA" + row);
		this.instances.network(reader).thaw();

		await().until(() -> !reader.health().up());
		assertThat(reader.health().reason()).contains("of the table kv_log is damaged");
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> value(reader, "key"));

		this.instances.execute("UPDATE kv_log SET payload = SUBSTRING(payload FOR LENGTH(payload) - 1)" + row);
		await().ignoreExceptionsInstanceOf(EtcdException.class).until(() -> value(reader, "key").equals("intact"));
	}

	@Test
	void commitsAreDurableWhateverTheDefaultOfTheDatabase() {
		try (Postgres careless = Postgres.create("synchronous_commit=off", "wal_writer_delay=10s");
				Instances onIt = new Instances(careless)) {
			KvServer instance = onIt.start();
			put(instance, "key", "acknowledged");

			careless.crash();
			careless.start();

			assertThat(value(onIt.start(), "key")).isEqualTo("acknowledged");
		}
	}

}
