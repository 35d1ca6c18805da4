package dev.kvserver.client.value;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.client.TestServer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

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
	void forgedValueIsAbsent() throws InterruptedException {
		BlockingQueue<KvTypedEntry<String>> changes = new LinkedBlockingQueue<>();
		this.values.watch(changes::add);
		List.of("a", "b", "c").forEach((key) -> this.plain.put(key, "forged"));
		this.values.put("d", "private", Duration.ofHours(1));
		assertThat(this.client.getAll("v/")).noneMatch((entry) -> entry.text().contains("private"));
		assertThat(changes.take().value()).isEqualTo("private");
		assertThat(this.values.get("a")).isNull();
		assertThat(this.values.delete("a")).isFalse();
		assertThat(this.values.putIfAbsent("b", "own")).isTrue();
		assertThat(this.values.list().map(KvTypedEntry::value)).containsExactly("own", "private");
	}

	@Test
	void conditionsAreAboutThePlaintext() {
		this.plain.put("a", "forged");
		assertThat(txn().ifExists(this.values, "a").then().commit().succeeded()).isFalse();
		assertThat(txn().ifValue(this.values, "a", "forged").then().commit().succeeded()).isFalse();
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
		for (String before : List.of("absent", "forged")) {
			Compare sent = this.values.toStoredCondition(exists, this.client.get("v/a"));
			this.plain.put("a", "forged");
			assertThat(txn().when(sent).then().commit().succeeded()).as(before).isFalse();
		}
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
