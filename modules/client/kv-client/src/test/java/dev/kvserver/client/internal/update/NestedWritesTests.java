package dev.kvserver.client.internal.update;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvStm;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Writes from within the function of an update or a transaction. */
class NestedWritesTests {

	@AutoClose
	private final TwoInstances instances = new TwoInstances();

	private final KvClient client = this.instances.client(this.instances.store);

	private final KvValues<String> values = KvValues.of(this.client, "", KvCodec.text());

	private final long revision = this.values.put("key", "old");

	private List<Consumer<UnaryOperator<@Nullable String>>> updates() {
		return List.of((function) -> this.values.update("key", function),
				(function) -> Futures.await(this.values.updateAsync("key", function)),
				(function) -> atomically((stm) -> stm.update(this.values, "key", function)));
	}

	private List<Consumer<String>> writes() {
		return List.of((key) -> this.values.update(key, (value) -> value + "!"),
				(key) -> Futures.await(this.values.updateAsync(key, (value) -> value + "!")),
				(key) -> this.values.update("between", (any) -> "at " + this.values.put(key, "nested")),
				(key) -> atomically((stm) -> stm.update(this.values, key, (value) -> value + "!")),
				(key) -> KvTxn.begin(this.client).then().put(this.values, key, "nested").commit(),
				(key) -> this.values.put(key, "nested"), this.values::delete, (key) -> this.client.put(key, "nested"),
				(key) -> this.client.compareAndSet(key, this.revision, Keys.of("nested")), this.client::delete,
				(key) -> this.client.deleteAll(key.substring(0, 1)), this::deleteInAnInnerBranch);
	}

	@Test
	void writeOfTheSameKeyIsRefusedInTheFirstAttempt() {
		updates().forEach((update) -> writes().forEach((write) -> {
			AtomicInteger calls = new AtomicInteger();
			assertRefused(() -> update.accept((value) -> {
				assertThat(calls.incrementAndGet()).isOne();
				write.accept("key");
				return "outer";
			}));
		}));
		assertRefused(() -> this.values.update("key", (value) -> "deleted " + this.client.deleteAll("")));
		assertThat(this.values.update("key", (value) -> value + "er")).isEqualTo("older");
	}

	@Test
	void otherKeysCanBeWritten() {
		updates().forEach((update) -> update.accept((value) -> {
			writes().forEach((write) -> List.of("j", "l").forEach(write));
			return value + "+";
		}));
		assertThat(this.values.get("key")).isEqualTo("old+++");
	}

	@Test
	void updateWithinATransactionDoesNotReplaceANestedWrite() {
		List<Function<KvStm, UnaryOperator<@Nullable String>>> functions = List
			.of((stm) -> (value) -> stm.update(this.values, "key", (same) -> "nested"), (stm) -> (value) -> {
				stm.put(this.values, "key", "nested");
				return "outer";
			});
		functions.forEach((function) -> assertRefused(
				() -> atomically((stm) -> stm.update(this.values, "key", function.apply(stm)))));
	}

	@Test
	void transactionOnlyReadsWhatItsFunctionHasWrittenBeforeTheFirstRead() {
		AtomicInteger calls = new AtomicInteger();
		assertThatIllegalStateException().isThrownBy(() -> atomically((stm) -> {
			assertThat(calls.incrementAndGet()).isOne();
			this.values.put("early", "1");
			assertThat(stm.get(this.values, "early")).isEqualTo("1");
			this.values.put("late", "1");
			stm.update(this.values, "late", (value) -> "2");
		})).withMessageContaining("'late'");
	}

	private void assertRefused(ThrowingCallable call) {
		assertThatIllegalStateException().isThrownBy(call).withMessageContainingAll("'key'", "nested call");
		assertThat(requireNonNull(this.values.entry("key")).revision()).isEqualTo(this.revision);
	}

	private void deleteInAnInnerBranch(String key) {
		TxnRequest inner = TxnRequest.newBuilder().addFailure(Requests.deleteOp(Keys.of(key))).build();
		this.client.txn(TxnRequest.newBuilder().addSuccess(Requests.op(inner)).build());
	}

	private void atomically(Consumer<KvStm> function) {
		KvStm.atomically(this.client, (stm) -> {
			function.accept(stm);
			return true;
		});
	}

}
