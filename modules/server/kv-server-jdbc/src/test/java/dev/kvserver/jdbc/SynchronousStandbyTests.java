package dev.kvserver.jdbc;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.jdbc.OnPostgres.putOf;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * If PostgreSQL stops waiting for its synchronous standby, a commit becomes visible
 * although a failover can lose it. No instance may confirm such a write.
 */
class SynchronousStandbyTests extends OnDatabase {

	private static final ByteString LOCK = ByteString.copyFromUtf8("lock");

	private static final String HOLDER = "the first holder";

	private static final long RECEIPT = 42;

	private static final String WAITING = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

	private final Postgres primary = Postgres.create("fsync=off");

	private final Postgres standby;

	SynchronousStandbyTests() {
		this.database = new SharedDatabase(this.primary);
		this.standby = this.primary.synchronousStandby();
	}

	@AfterEach
	void stop() {
		try (this.primary; this.standby) {
			closeClusterAndDatabase();
		}
	}

	@Test
	@Tag("database")
	void statementTimeoutConfirmsNoMoreThanForAPlainInsert() {
		setForRole("statement_timeout = '2s'");
		this.database.execute("CREATE TABLE control (id INT)");
		Attempt attempt = lockWithoutStandby();
		CompletableFuture<Void> control = CompletableFuture.runAsync(
				() -> this.database.execute("INSERT INTO control VALUES (1)"), (task) -> new Thread(task).start());

		assertNothingIsConfirmed(attempt, "SELECT 1");

		assertThat(control).isNotDone();
		assertLockIsFreeAfterFailover(attempt);
	}

	@ParameterizedTest(name = "behind PgBouncer: {0}")
	@ValueSource(booleans = { false, true })
	@Tag("failovers")
	void roleThatGetsNoWarningsConfirmsNothing(boolean pooled) {
		setForRole("client_min_messages = error");
		if (pooled) {
			this.database.redirect(this.primary.startPgBouncer());
		}
		Attempt attempt = lockWithoutStandby();

		assertNothingIsConfirmed(attempt, "SELECT pg_cancel_backend(pid)" + WAITING);

		assertLockIsFreeAfterFailover(attempt);
	}

	@ParameterizedTest
	@ValueSource(strings = { "pg_cancel_backend", "pg_terminate_backend" })
	@Tag("failovers")
	void waitThatTheAdministratorEndsConfirmsNothing(String function) {
		Attempt attempt = lockWithoutStandby();

		assertNothingIsConfirmed(attempt, "SELECT " + function + "(pid)" + WAITING);

		assertLockIsFreeAfterFailover(attempt);
	}

	@Test
	@Tag("failovers")
	void restartOfThePrimaryConfirmsNothing() {
		Attempt attempt = lockWithoutStandby();
		await("the commit").until(() -> this.database.number("SELECT COUNT(*)" + WAITING) > 0);
		this.primary.crash();
		this.primary.start();

		assertNothingIsConfirmed(attempt, "SELECT 1");

		assertLockIsFreeAfterFailover(attempt);
	}

	@Test
	@Tag("failovers")
	void writeCountsOnceWhenTheStandbyReturns() {
		Attempt attempt = lockWithoutStandby();
		awaitRow(attempt, "SELECT pg_cancel_backend(pid)" + WAITING);
		this.database.network(attempt.other()).release();

		this.standby.start();

		awaitWrites(attempt.writer());
		failOver(attempt);
		assertThat(join(attempt.other().store().txn(lockFor("the second holder"))).getSucceeded()).isFalse();
		assertThat(get(attempt.writer(), "lock").getVersion()).isOne();
		assertThat(metric(attempt.writer(), "kvserver_database_losses_total")).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "IMMEDIATE", "DEFERRED" })
	@Tag("failovers")
	void harmlessWarningOfEachAppendStopsNothing(String time) {
		KvServer instance = startInstance();
		this.database.execute("""
				CREATE FUNCTION audit() RETURNS TRIGGER LANGUAGE plpgsql
				AS 'BEGIN RAISE WARNING ''audited''; RETURN NULL; END'""", """
				CREATE CONSTRAINT TRIGGER audit AFTER INSERT ON kv_log INITIALLY %s
				FOR EACH ROW EXECUTE FUNCTION audit()""".formatted(time));

		assertThat(put(instance, "key", "")).isEqualTo(2);
		assertThat(put(startInstance(), "key", "")).isEqualTo(3);
		assertThat(this.primary.log()).contains("WARNING:  audited");
	}

	@Test
	@Tag("database")
	void readOfAnotherInstancesWriteFollowsACommitOfTheReader() {
		KvServer writer = startInstance();
		KvServer reader = startInstance();
		for (int i = 0; i < 5; i++) {
			put(writer, "key", "value-" + i);
			assertThat(value(reader, "key")).isEqualTo("value-" + i);
			assertThat(this.database
				.number("SELECT POSITION('value-'::BYTEA IN payload) FROM kv_log ORDER BY seq DESC LIMIT 1"))
				.as("the write in the last row")
				.isZero();
		}
	}

	private void setForRole(String setting) {
		this.database.execute(
				"ALTER ROLE %s IN DATABASE %s SET %s".formatted(DatabaseServer.USER, this.database.name(), setting));
	}

	/**
	 * Makes the request for the lock the first commit that the standby misses. The other
	 * instance is left frozen, so that no heartbeat comes before it.
	 */
	private Attempt lockWithoutStandby() {
		KvServer writer = startInstance();
		KvServer other = startInstance();
		long lease = grant(writer, 600);
		this.database.network(other).hold();
		put(writer, "kept", "on both");
		CompletableFuture<Boolean> held = this.database.network(writer)
			.holdWithin(DatabaseServer.statementWith(HOLDER), Integer.MAX_VALUE);
		CompletableFuture<TxnResponse> lock = writer.store()
			.txn(lockFor(HOLDER).toBuilder().setReceiptId(RECEIPT).build());
		join(held);
		this.standby.crash();
		this.database.network(writer).release();
		return new Attempt(writer, other, lease, lock);
	}

	private static TxnRequest lockFor(String holder) {
		return TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(LOCK, 0))
			.addSuccess(RequestOp.newBuilder().setRequestPut(putOf("lock", holder)))
			.build();
	}

	/**
	 * Repeats a statement until the row of the lock is visible, or its call has ended.
	 */
	private void awaitRow(Attempt attempt, String meanwhile) {
		String rows = "SELECT COUNT(*) FROM kv_log WHERE POSITION('%s'::BYTEA IN payload) > 0".formatted(HOLDER);
		await("the row").until(() -> {
			this.database.execute(meanwhile);
			return this.database.number(rows) > 0 || attempt.lock().isDone();
		});
	}

	private void assertNothingIsConfirmed(Attempt attempt, String meanwhile) {
		awaitRow(attempt, meanwhile);
		this.database.network(attempt.other()).release();
		Map<String, CompletableFuture<Boolean>> calls = new LinkedHashMap<>();
		calls.put("the lock", attempt.lock().thenApply(TxnResponse::getSucceeded));
		Map.of("the writer", attempt.writer().store(), "the other", attempt.other().store()).forEach((name, store) -> {
			calls.put("a receipt from " + name,
					store.range(RangeRequest.newBuilder().setKey(LOCK).setCountOnly(true).setReceiptOf(RECEIPT).build())
						.thenApply((response) -> response.getReceipt().getRevision() > 0));
			calls.put("a renewal on " + name,
					store.leaseKeepAlive(attempt.lease()).thenApply((response) -> response.getTTL() > 0));
			calls.put("a put on " + name, store.put(putOf("key", "")).thenApply(PutResponse::hasHeader));
		});
		await("the end of the calls").pollInterval(Duration.ofMillis(200)).until(() -> {
			this.database.execute(meanwhile);
			// A write with an unknown outcome is sent again until its own timeout.
			return calls.values().stream().allMatch(CompletableFuture::isDone)
					&& metric(attempt.writer(), "etcd_server_proposals_pending") == 0;
		});
		calls.values().removeIf((call) -> call.isCompletedExceptionally() || !call.join());
		assertThat(calls.keySet()).as("confirmed without the standby").isEmpty();
	}

	private void assertLockIsFreeAfterFailover(Attempt attempt) {
		failOver(attempt);
		assertThat(join(attempt.other().store().txn(lockFor("the second holder"))).getSucceeded()).isTrue();
		assertThat(value(attempt.writer(), "lock")).isEqualTo("the second holder");
		assertThat(value(attempt.writer(), "kept")).isEqualTo("on both");
	}

	private void failOver(Attempt attempt) {
		this.primary.crash();
		this.standby.crash();
		this.standby.start();
		this.standby.promote();
		this.database.redirect(this.standby.port());
		awaitWrites(attempt.writer());
		awaitWrites(attempt.other());
	}

	private static void awaitWrites(KvServer instance) {
		await("a write").ignoreExceptionsInstanceOf(KvException.class).until(() -> put(instance, "next", "") > 0);
	}

	/** A call for the lock on one of two instances, and a lease that is older. */
	private record Attempt(KvServer writer, KvServer other, long lease, CompletableFuture<TxnResponse> lock) {
	}

}
