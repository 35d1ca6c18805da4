package dev.kvserver.client.value;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvConflictException;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** {@link KvTxn}, {@link KvStm}, and how they fail. */
@Timeout(120)
class TransactionsTests {

	private static final Duration HOUR = Duration.ofHours(1);

	private final TestServer server = new TestServer();

	private final UnreliableStore store = new UnreliableStore(this.server.server().store());

	private final KvClient client = KvClient.builder(this.store).namespace("app/").requestTimeout(HOUR).build();

	private final KvValues<Integer> numbers = KvValues.of(this.client, "n/", KvValuesTests.NUMBERS);

	private final KvClient other = KvClient.builder(this.store).namespace("app/").requestTimeout(HOUR).build();

	private final KvValues<Integer> ofOther = KvValues.of(this.other, "n/", KvValuesTests.NUMBERS);

	private final AtomicInteger calls = new AtomicInteger();

	@AfterEach
	void close() {
		this.client.close();
		this.other.close();
		this.server.close();
	}

	private int number(KvStm stm, String key) {
		return requireNonNull(stm.get(this.numbers, key));
	}

	@Test
	void conditionsChooseTheBranch() {
		for (int value : List.of(1, 2)) {
			KvTxn.Result result = KvTxn.begin(this.client)
				.ifAbsent(this.numbers, "a")
				.then()
				.put(this.numbers, "a", value)
				.put(this.numbers, "b", value, HOUR)
				.get(this.numbers, "a")
				.otherwise()
				.delete(this.numbers, "b")
				.get(this.numbers, "a")
				.commit();
			assertThat(result.succeeded()).isEqualTo(value == 1);
			assertThat(result.get(this.numbers, "a")).isEqualTo(1);
			assertThat(this.numbers.get("b")).isEqualTo((value == 1) ? 1 : null);
			assertThatIllegalArgumentException().isThrownBy(() -> result.get(this.numbers, "b"));
		}
	}

	@Test
	void eachConditionIsChecked() {
		long revision = this.numbers.put("a", 1);
		assertThat(List.of(KvTxn.begin(this.client).ifExists(this.numbers, "a"),
				KvTxn.begin(this.client).ifValue(this.numbers, "a", 1),
				KvTxn.begin(this.client).ifRevision(this.numbers, "a", revision), KvTxn.begin(this.client)))
			.allMatch((txn) -> txn.then().commit().succeeded());
		assertThat(List.of(KvTxn.begin(this.client).ifExists(this.numbers, "b"),
				KvTxn.begin(this.client).ifValue(this.numbers, "a", 2),
				KvTxn.begin(this.client).ifRevision(this.numbers, "a", revision + 1),
				KvTxn.begin(this.client).ifExists(this.numbers, "a").ifAbsent(this.numbers, "a")))
			.noneMatch((txn) -> txn.then().commit().succeeded());
	}

	@Test
	void formerHolderCannotWrite() {
		KvOwnership hold = requireNonNull(new KvLocks(this.client, "", Duration.ofSeconds(10)).tryAcquire("import"));
		assertThat(KvTxn.begin(this.client).ifHeld(hold).then().put(this.numbers, "a", 1).commit().succeeded())
			.isTrue();
		assertThatExceptionOfType(KvConflictException.class).isThrownBy(() -> KvStm.atomically(this.client, (stm) -> {
			stm.require(hold);
			stm.put(this.numbers, "b", number(stm, "a"));
			// First a conflict, and then the loss.
			return (this.calls.incrementAndGet() == 1) ? this.ofOther.put("a", 2) : this.client.deleteAll("import");
		})).withMessageContaining("lost: [import]");
		assertThat(this.calls).hasValue(2);
		assertThat(KvTxn.begin(this.client).ifHeld(hold).then().put(this.numbers, "b", 1).commit().succeeded())
			.isFalse();
		assertThat(this.numbers.get("b")).isNull();
	}

	@Test
	void functionSeesOneRevisionAndIsRepeatedAfterAConflict() {
		this.numbers.put("a", 10);
		this.numbers.put("b", 0);
		int sum = KvStm.atomically(this.client, (stm) -> {
			int first = number(stm, "a");
			if (this.calls.incrementAndGet() == 1) {
				KvTxn.begin(this.other).then().put(this.ofOther, "a", 7).put(this.ofOther, "b", 3).commit();
			}
			assertThat(first + number(stm, "b")).isEqualTo(10);
			stm.put(this.numbers, "a", first - 1);
			stm.update(this.numbers, "b", (second) -> requireNonNull(second) + 1);
			return number(stm, "a") + number(stm, "b");
		});
		assertThat(sum).isEqualTo(10);
		assertThat(this.numbers.list(10, null).values()).containsExactly(6, 4);
	}

	@Test
	void keyThatWasAbsentIsAConflict() {
		assertThatExceptionOfType(KvConflictException.class)
			.isThrownBy(() -> KvStm.atomically(this.client, Duration.ZERO, (stm) -> {
				stm.put(this.numbers, "b", stm.exists(this.numbers, "a") ? 1 : 0);
				return this.ofOther.put("a", 1);
			}))
			.withMessageContaining("[n/a]")
			.matches((ex) -> !ex.isOutcomeUnknown());
		assertThat(this.numbers.get("b")).isNull();
	}

	@Test
	void compactionRepeatsTheFunction() {
		this.numbers.put("a", 1);
		int sum = KvStm.atomically(this.client, (stm) -> {
			int first = number(stm, "a");
			if (this.calls.incrementAndGet() == 1) {
				this.store.compact(CompactionRequest.newBuilder().setRevision(this.ofOther.put("b", 2)).build()).join();
			}
			return first + number(stm, "b");
		});
		assertThat(sum).isEqualTo(3);
	}

	@Test
	void updateWithALostResponseIsAppliedOnce() {
		this.numbers.put("a", 0);
		this.store.loseNextResponse();
		assertThat(this.numbers.update("a", (sum) -> requireNonNull(sum) + 1)).isEqualTo(1);
		assertThat(this.numbers.get("a")).isEqualTo(1);
	}

	@Test
	void timeoutsOfClientsAndServersHaveOneType() {
		ForwardingStore silent = new ForwardingStore(this.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return new CompletableFuture<>();
			}

		};
		try (KvClient impatient = KvClient.builder(silent).requestTimeout(Duration.ofMillis(1)).build()) {
			assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> KvTxn.begin(impatient).then().commit())
				.matches(KvException::isOutcomeUnknown);
		}
		for (EtcdError error : List.of(EtcdError.TIMEOUT, EtcdError.TIMEOUT_LEADER_FAILED,
				EtcdError.TIMEOUT_CONNECTION_LOST, EtcdError.DEADLINE_EXCEEDED)) {
			assertThat(List.of(error.exception(), CallFailures.of(error.status())))
				.allMatch((ex) -> ex instanceof KvTimeoutException timeout && timeout.isOutcomeUnknown());
		}
		assertThat(CallFailures.of(Status.PERMISSION_DENIED)).isInstanceOfSatisfying(KvException.class,
				(ex) -> assertThat(ex.isOutcomeUnknown()).isFalse());
	}

	@Test
	void mistakesChangeNothing() {
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> KvStm.atomically(this.client, (stm) -> {
			IntStream.rangeClosed(0, 128).forEach((i) -> stm.put(this.numbers, "k" + i, i));
			return null;
		})).withMessage(EtcdError.TOO_MANY_OPS.text());
		KvStm leaked = KvStm.atomically(this.client, (stm) -> stm);
		assertThatIllegalStateException().isThrownBy(() -> leaked.put(this.numbers, "a", 1));
		try (KvClient other = KvClient.builder(this.store).build()) {
			assertThatIllegalArgumentException().isThrownBy(() -> KvTxn.begin(other).then().put(this.numbers, "a", 1));
		}
		assertThat(this.numbers.list()).isEmpty();
	}

}
