package dev.kvserver.client.value;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.proto.etcdserverpb.Compare;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Timeout(120)
class EncryptedValuesTests {

	private static final String SECRET = "0123456789abcdef0123456789abcdef";

	private final TestServer server = new TestServer();

	private final KvClient client = client(SECRET);

	private final KvValues<String> plain = KvValues.of(this.client, "v/", KvCodec.text());

	private final KvValues<String> values = this.plain.encrypted();

	private KvClient client(String... secrets) {
		return KvClient.builder(this.server.server().store())
			.namespace("app/")
			.requestTimeout(Duration.ofMinutes(1))
			.secrets(() -> List.of(secrets))
			.build();
	}

	@AfterEach
	void close() {
		this.client.close();
		this.server.close();
	}

	@Test
	void forgedValueIsNeverDelivered() throws InterruptedException {
		BlockingQueue<KvTypedEntry<String>> changes = new LinkedBlockingQueue<>();
		this.values.watch(changes::add);
		List.of("b", "c").forEach((key) -> this.plain.put(key, "forged"));
		this.values.put("a", "private", Duration.ofHours(1));
		assertThat(this.client.getAll("v/")).noneMatch((entry) -> entry.text().contains("private"));
		assertThat(changes.take().value()).isEqualTo("private");
		assertUnreadable("b");
		assertThat(this.values.list(1, null).values()).containsExactly("private");

		assertThat(this.values.delete("b")).isTrue();
		this.values.put("c", "own");
		assertThat(this.values.list().map(KvTypedEntry::value)).containsExactly("private", "own");
	}

	@Test
	void valueOfAnotherSecretIsKeptUntilThatIsAdded() {
		try (KvClient other = client("other" + SECRET); KvClient both = client(SECRET, "other" + SECRET)) {
			KvValues.of(other, "v/", KvCodec.text()).encrypted().put("a", "100");
			assertUnreadable("a");
			assertThat(KvValues.of(both, "v/", KvCodec.text()).encrypted().get("a")).isEqualTo("100");
		}
	}

	private void assertUnreadable(String key) {
		KvEntry before = this.client.get("v/" + key);
		List<ThrowingCallable> calls = List.of(() -> this.values.get(key), () -> this.values.entry(key),
				() -> this.values.list().forEach(KvTypedEntry::key), () -> this.values.list(10, null),
				() -> this.values.update(key, (old) -> "1"), () -> this.values.update(key, (old) -> null),
				() -> this.values.putIfAbsent(key, "1"),
				() -> KvStm.atomically(this.client, (stm) -> stm.exists(this.values, key)),
				() -> KvStm.atomically(this.client, (stm) -> stm.update(this.values, key, (old) -> "1")),
				() -> txn().ifAbsent(this.values, key).then().put(this.values, key, "1").commit(),
				() -> txn().ifExists(this.values, key).then().delete(this.values, key).commit(),
				() -> txn().ifValue(this.values, key, "forged").then().delete(this.values, key).commit(),
				() -> txn().then().get(this.values, key).commit().get(this.values, key));
		assertThat(calls).allSatisfy((call) -> assertThatExceptionOfType(KvDecodeException.class).isThrownBy(call)
			.withMessageContainingAll("'v/" + key + "'", "KvClientBuilder.secrets"));
		assertThat(this.client.get("v/" + key)).isEqualTo(before);
	}

	@Test
	void conditionsAreAboutThePlaintext() {
		txn().ifAbsent(this.values, "a").then().put(this.values, "a", "own").commit();
		assertThat(txn().ifAbsent(this.values, "a").then().commit().succeeded()).isFalse();
		assertThat(txn().ifValue(this.values, "a", "other").then().commit().succeeded()).isFalse();
		assertThat(txn().ifValue(this.values, "b", "").then().commit().succeeded()).isFalse();
		assertThat(txn().ifValue(this.values, "a", "own").then().get(this.values, "a").commit().get(this.values, "a"))
			.isEqualTo("own");
	}

	@Test
	void valueThatIsForgedJustBeforeTheCommitDoesNotExist() {
		Compare exists = Compare.newBuilder()
			.setKey(Keys.of("v/a"))
			.setTarget(Compare.CompareTarget.MOD)
			.setResult(Compare.CompareResult.GREATER)
			.setModRevision(0)
			.build();
		Compare sent = this.values.toStoredCondition(exists, null);
		this.plain.put("a", "forged");
		assertThat(txn().when(sent).then().commit().succeeded()).isFalse();
		this.values.put("a", "own");
		assertThat(txn().ifExists(this.values, "a").then().commit().succeeded()).isTrue();
	}

	private KvTxn txn() {
		return KvTxn.begin(this.client);
	}

	@Test
	void transactionReadsItsOwnWrites() {
		KvStm.atomically(this.client, (stm) -> {
			stm.put(this.values, "a", "1");
			stm.update(this.values, "a", (value) -> value + "2");
			return true;
		});
		assertThat(this.values.get("a")).isEqualTo("12");
	}

	@Test
	void unchangedValueIsOnlyWrittenForANewSecret() {
		long revision = this.values.put("a", "same");
		this.values.update("a", (value) -> value);
		assertThat(requireNonNull(this.values.entry("a")).revision()).isEqualTo(revision);
		try (KvClient both = client("new" + SECRET, SECRET); KvClient next = client("new" + SECRET)) {
			KvValues.of(both, "v/", KvCodec.text()).encrypted().update("a", (value) -> value);
			assertThat(KvValues.of(next, "v/", KvCodec.text()).encrypted().get("a")).isEqualTo("same");
		}
	}

}
