package dev.kvserver.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.FirstChanges;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.RevocationCheck;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.TcpProxy;
import dev.kvserver.testing.TcpProxy.Direction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What holds on each database, and on each way to it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedStoreContract extends OnDatabase {

	private static final String LARGE = "x".repeat(1 << 20);

	private DatabaseServer server;

	abstract DatabaseServer createServer();

	/** Changes how the instances of a test reach the database. */
	void connect(SharedDatabase next) {
	}

	/** Returns SQL for a payload with other bytes. */
	abstract String otherPayload();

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
		connect(this.database);
	}

	@AfterEach
	void stopInstances() {
		closeClusterAndDatabase();
	}

	@Test
	void instancesThatStartTogetherShareOneStore() {
		List<KvServer> all = Stream.generate(() -> CompletableFuture.supplyAsync(this::startInstance, this::inThread))
			.limit(4)
			.toList()
			.stream()
			.map(CompletableFuture::join)
			.toList();

		for (int i = 0; i < 20; i++) {
			assertThat(put(all.get(i % 4), "key", "value " + i)).isEqualTo(i + 2);
			assertThat(value(all.get((i + 1) % 4), "key")).isEqualTo("value " + i);
		}
		assertThat(all).extracting((each) -> each.status().clusterId()).containsOnly(all.get(0).status().clusterId());
		assertThat(all.get(0).status().members()).extracting(Member::getName)
			.containsExactlyInAnyOrderElementsOf(all.stream().map((each) -> each.options().name()).toList());
	}

	/** Each wait also sends a statement for its read, which is subtracted generously. */
	@Test
	void onlyAnInstanceThatWaitsForALockPollsMoreOften() {
		KvServer holding = startInstance();
		KvServer waiting = startInstance();
		long held = put(holding, "lock/holder", "");
		AtomicInteger waits = new AtomicInteger();

		await().until(() -> {
			PredecessorWait wait = new PredecessorWait(waiting.store()::txn, waiting.store()::watch, Keys.of("lock/"),
					Keys.of("lock/waiter"), held + 1, 1, null);
			var unused = wait.await();
			return statements(waiting) - statements(holding) - 2 * waits.incrementAndGet() > 300;
		});
	}

	private static double statements(KvServer instance) {
		return metric(instance, "kvserver_database_statements_total");
	}

	private void inThread(Runnable task) {
		new Thread(task).start();
	}

	@Test
	void storeSurvivesWithoutAnyInstance() {
		KvServer first = startInstance();
		long revision = put(first, "key", "kept");
		long lease = grant(first, 600);
		first.close();

		KvServer second = startInstance();

		assertThat(get(second, "key").getModRevision()).isEqualTo(revision);
		assertThat(join(second.store().leaseKeepAlive(lease)).getTTL()).isEqualTo(600);
		assertThat(second.status().members()).extracting(Member::getID).containsExactly(second.status().memberId());
		assertThat(second.health().reason()).isEmpty();
	}

	@Test
	void writeWhoseAnswerWasLostIsFoundAndAppliedOnce() {
		long revision = 1;
		for (KvServer instance : List.of(startInstance(), startInstance())) {
			CompletableFuture<Boolean> cut = this.database.network(instance)
				.cutAfter(DatabaseServer.statementWith("unanswered"));

			assertThat(put(instance, "key", "unanswered")).isEqualTo(++revision);

			assertThat(cut).isCompleted();
		}
		assertThat(get(startInstance(), "key").getVersion()).isEqualTo(2);
	}

	@Test
	void readWaitsForAQueryOfItsOwnAndForAllOfItsPages() {
		KvServer writer = startInstance();
		KvServer reader = startInstance();
		this.database.network(reader).delay(Direction.RESPONSES, Duration.ofMillis(300));

		for (int i = 0; i < 3; i++) {
			put(writer, "key", "value " + i);
			assertThat(value(reader, "key")).isEqualTo("value " + i);
		}
		this.database.network(reader).hold();
		for (int i = 0; i < 5; i++) {
			put(writer, "large", i + LARGE);
		}
		this.database.network(reader).release();
		assertThat(await().ignoreExceptionsInstanceOf(KvOutageException.class)
			.until(() -> get(reader, "large").getVersion(), (first) -> true)).isEqualTo(5);
	}

	@Test
	void revocationHoldsAtOnceOnEachInstance() {
		startInstance().listen();
		KvServer behind = startInstance();
		behind.listen();
		TcpProxy network = this.database.network(behind);
		RevocationCheck.verify(this.cluster, 1, network::hold, network::release);
	}

	/** The last five bytes are the message after which PostgreSQL commits by itself. */
	@ParameterizedTest
	@ValueSource(ints = { 5, 700 })
	void instanceThatPausesInAnAppendDelaysNoOther(int heldBytes) {
		KvServer other = startInstance();
		KvServer paused = startInstance();
		TcpProxy network = this.database.network(paused);
		CompletableFuture<Boolean> frozen = network.holdWithin(DatabaseServer.statementWith("interrupted"), heldBytes);
		CompletableFuture<PutResponse> write = paused.store()
			.put(PutRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("key"))
				.setValue(ByteString.copyFromUtf8("interrupted"))
				.build());
		join(frozen);

		for (int i = 0; i < 10; i++) {
			put(other, "other", "");
		}
		assertThat(write).isNotDone();
		network.release();

		join(write);
		assertThat(get(other, "key").getVersion()).isEqualTo(1);
	}

	@Test
	void snapshotReplacesTheLogAndAnInstanceThatWasBehindReloads() {
		KvServer leader = startInstance();
		KvServer behind = startInstance();
		this.database.network(behind).hold();
		long first = this.database.number("SELECT MAX(seq) FROM kv_log");
		for (int i = 0; i < 9; i++) {
			put(leader, "key", i + LARGE);
		}

		awaitDeletedLog(first + 9);

		assertThat(this.database.number("SELECT SUM(LENGTH(payload)) FROM kv_log")).isLessThan(2 << 20);
		assertThat(value(startInstance(), "key")).isEqualTo(8 + LARGE);
		this.database.network(behind).release();
		await().ignoreExceptionsInstanceOf(KvException.class).until(() -> value(behind, "key").startsWith("8"));
		assertThat(put(behind, "key", "")).isEqualTo(11);
		assertThat(metric(behind, "kvserver_database_losses_total")).isZero();

		leader.admin().compact();
		await("a small snapshot").ignoreExceptionsInstanceOf(IllegalStateException.class).until(() -> {
			ageSnapshots();
			return this.database.number("SELECT SUM(LENGTH(payload)) FROM kv_snapshot") < 1 << 20;
		});
	}

	@Test
	void slowLoaderKeepsItsSnapshot() {
		KvServer leader = startInstance();
		CompletableFuture<Boolean> resumed = new CompletableFuture<>();
		this.database.useDataSources((config) -> pausingBeforeTheReplay(config, resumed));
		CompletableFuture<KvServer> slow = CompletableFuture.supplyAsync(this::startInstance, this::inThread);
		try {
			await("the hold").until(() -> this.database.number("SELECT COUNT(*) FROM kv_snapshot WHERE part < 0") == 1);
			IntStream.range(0, 9).forEach((i) -> put(leader, "key", i + LARGE));
			// That is longer than the interval at which the leader deletes.
			await("both snapshots").during(Duration.ofMillis(2_500)).until(() -> {
				ageSnapshots();
				return this.database.number("SELECT COUNT(*) FROM kv_snapshot WHERE part = 0") == 2;
			});
		}
		finally {
			resumed.complete(true);
		}
		assertThat(value(join(slow), "key")).isEqualTo(8 + LARGE);
		// The hold of an instance that has died long ago.
		this.database.execute("INSERT INTO kv_snapshot VALUES (7, -1, 1, 0, '2020-01-01 00:00:00', 0, '')");
		awaitDeletedLog(2);
	}

	private static HikariDataSource pausingBeforeTheReplay(HikariConfig config, CompletableFuture<?> resumed) {
		config.setMaximumPoolSize(2);
		return new HikariDataSource(config) {

			@Override
			public Connection getConnection() throws SQLException {
				if (Stream.of(Thread.currentThread().getStackTrace())
					.anyMatch((frame) -> frame.toString().contains("DatabaseConsensus.replay("))) {
					resumed.join();
				}
				return super.getConnection();
			}

		};
	}

	private void awaitDeletedLog(long seq) {
		await("a snapshot").ignoreExceptionsInstanceOf(IllegalStateException.class).until(() -> {
			ageSnapshots();
			return this.database.number("SELECT MIN(seq) FROM kv_log") >= seq;
		});
	}

	/** Fails if the leader deletes a snapshot at the same time. */
	private void ageSnapshots() {
		this.database.execute("UPDATE kv_snapshot SET created = '2020-01-01 00:00:00' WHERE part = 0");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			DELETE FROM kv_log WHERE seq = 3                    | Row 3 of the table kv_log is missing
			UPDATE kv_log SET payload = OTHER WHERE seq = 3     | Row 3 of the table kv_log is damaged
			UPDATE kv_log SET previous_id = 1 WHERE seq = 3     | Row 3 of the table kv_log does not follow
			DELETE FROM kv_log                                  | or its row in the table kv_log, is missing
			DELETE FROM kv_snapshot                             | The newest snapshot in the table kv_snapshot
			UPDATE kv_snapshot SET payload = OTHER              | Part 0 of the snapshot at row 1
			DELETE FROM kv_store                                | The row of the table kv_store is missing
			""")
	void damageFailsTheStart(String damage, String message) {
		try (KvServer first = startInstance()) {
			put(first, "a", "");
			put(first, "b", "");
		}
		this.database.execute(damage.replace("OTHER", otherPayload()));

		assertThatExceptionOfType(StorageException.class).isThrownBy(this::startInstance)
			.withMessageContainingAll(message, "restore");
	}

	@Test
	void anotherApplicationIsRefusedUnlessItFollowsTheAdvice() {
		put(startInstance((database, options) -> options.cluster(named("shop"))), "key", "of the shop");

		assertThatExceptionOfType(StorageException.class)
			.isThrownBy(() -> startInstance((database, options) -> options.cluster(named("billing"))))
			.withMessageContainingAll("belongs to the application 'shop'", "table-prefix", "kv.server.store.name");

		assertThat(value(startInstance((database, options) -> {
			database.tablePrefix("billing_kv_");
			options.cluster(named("billing"));
		}), "key")).isEmpty();
		assertThat(value(startInstance((database, options) -> options.cluster(named("shop"))), "key"))
			.isEqualTo("of the shop");
	}

	private static ClusterOptions named(String application) {
		return ClusterOptions.builder().token(application).build();
	}

	@Test
	void wrongPasswordFailsTheStartWithoutShowingIt() {
		this.database.rewriteUrls((url) -> url + (url.contains("?") ? "&" : "?") + "password=not-this-one");
		this.database.configurePools((pool) -> pool.setPassword("not-this-one"));

		assertThatExceptionOfType(StorageException.class).isThrownBy(this::startInstance)
			.withMessageContaining("cannot be used")
			.satisfies((ex) -> assertThat(Throwables.getStackTraceAsString(ex)).doesNotContain("not-this-one"));
	}

	@Test
	void poolWithOtherDefaultsWorks() {
		this.database.useDataSources((config) -> {
			config.setAutoCommit(false);
			config.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
			config.setMaximumPoolSize(2);
			return new HikariDataSource(config);
		});
		List<KvServer> both = List.of(startInstance(), startInstance());

		both.stream()
			.map((each) -> CompletableFuture.runAsync(() -> IntStream.range(0, 50).forEach((i) -> put(each, "key", "")),
					this::inThread))
			.toList()
			.forEach(CompletableFuture::join);

		assertThat(both).allSatisfy((each) -> {
			assertThat(get(each, "key").getVersion()).isEqualTo(100);
			assertThat(metric(each, "kvserver_database_failures_total")).isZero();
			assertThat(requireNonNull(each.options().store().database()).location())
				.endsWith("/" + this.database.name() + " (kv_*)");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv_store", "kv_log", "kv_snapshot" })
	void foreignTableNeedsAnotherPrefix(String table) {
		this.database.execute("CREATE TABLE " + table + " (name TEXT)");

		assertThatExceptionOfType(StorageException.class).isThrownBy(this::startInstance)
			.withMessageContainingAll(table, "is not one of KV Server", "table-prefix");
		assertThat(put(startInstance((database, options) -> database.tablePrefix("other_")), "key", "")).isEqualTo(2);
	}

	@Test
	void earlierStateOfTheTablesContinuesAboveTheRevisionsThatItLacks() {
		KvServer first = startContinuing();
		long saved = put(first, "key", "saved");
		assertThat(saved).isGreaterThan(Integer.MAX_VALUE);
		this.database.execute("CREATE TABLE dump_log AS SELECT * FROM kv_log");
		long lost = put(first, "key", "lost");
		this.cluster.stop(0);

		// As after a recovery to a point in time, the remaining rows are untouched.
		this.database.execute("DELETE FROM kv_log WHERE seq > (SELECT MAX(seq) FROM dump_log)");
		KvServer restored = startContinuing();
		assertThat(value(restored, "key")).isEqualTo("saved");
		assertThat(put(restored, "key", "next")).isGreaterThan(lost);
		assertThat(FirstChanges.from(restored, lost + 1)).isEqualTo("compacted");
		assertThat(FirstChanges.from(restored, saved + 1)).isEqualTo("next");
	}

	@Test
	void startsKeepTheHistoryAlsoAfterATableWasRebuilt() {
		long first = put(startContinuing(), "key", "first");
		this.cluster.stop(0);
		this.database.execute("CREATE TABLE dump_store AS SELECT * FROM kv_store", "DROP TABLE kv_store",
				"CREATE TABLE kv_store AS SELECT * FROM dump_store", "ALTER TABLE kv_store ADD PRIMARY KEY (id)");
		KvServer running = startContinuing();
		long second = put(running, "key", "second");
		CompletableFuture<String> watched = CompletableFuture.supplyAsync(() -> FirstChanges.from(running, second + 1),
				this::inThread);
		await().until(() -> running.status().watches().watchers() == 1);

		KvServer added = startContinuing();
		put(added, "key", "third");
		assertThat(join(watched)).isEqualTo("third");
		assertThat(List.of(running, added)).allSatisfy((each) -> {
			assertThat(FirstChanges.from(each, 1)).isEqualTo("first");
			assertThat(FirstChanges.from(each, first + 1)).isEqualTo("second");
		});
	}

	/** etcd's STM reads in this way, on any of its endpoints. */
	@Test
	void serializableReadWaitsForARevisionFromAnotherInstance() {
		KvServer writer = startInstance();
		KvServer reader = startInstance();
		RangeRequest.Builder range = RangeRequest.newBuilder().setKey(Keys.of("key")).setSerializable(true);
		for (int i = 0; i < 10; i++) {
			range.setRevision(put(writer, "key", "range"));
			assertThat(join(reader.store().range(range.build())).getKvs(0).getModRevision())
				.isEqualTo(range.getRevision());
			range.setRevision(put(writer, "key", "transaction"));
			TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range)).build();
			assertThat(join(reader.store().txn(txn)).getResponses(0).getResponseRange().getKvs(0).getModRevision())
				.isEqualTo(range.getRevision());
		}
	}

	@Test
	void compactionCountsBackOverTheSkipOfAnotherInstance() {
		KvServer running = startContinuing();
		long first = put(running, "key", "first");
		put(running, "key", "second");
		long third = put(startContinuing(), "key", "third");

		join(running.store().compact(CompactionRequest.newBuilder().setRevision(third - 3).build()));

		assertThat(running.status().compactRevision()).isEqualTo(first);
	}

	private KvServer startContinuing() {
		return startInstance((database, options) -> options.continueRevisions(true));
	}

}
