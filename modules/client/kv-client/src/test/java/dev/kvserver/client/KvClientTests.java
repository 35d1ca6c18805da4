package dev.kvserver.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * The methods of the client, with an embedded and an external server.
 */
class KvClientTests {

	private final TestServer server = new TestServer();

	@AfterEach
	void stop() {
		this.server.close();
	}

	private KvClient client(boolean embedded) {
		return embedded ? KvClient.builder(this.server.server().store()).build() : this.server.client();
	}

	private static ByteString bytes(String text) {
		return ByteString.copyFromUtf8(text);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void valueIsWrittenReadAndDeleted(boolean embedded) {
		try (KvClient client = client(embedded)) {
			assertThat(client.get("a")).isNull();
			long revision = client.put("a", "1");
			KvEntry entry = requireNonNull(client.get("a"));
			assertThat(entry).isEqualTo(KvEntry.of(bytes("a"), bytes("1"), revision, revision, 1, 0));
			assertThat(client.delete("a")).isTrue();
			assertThat(client.delete("a")).isFalse();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void halfOfASurrogatePairIsNotTakenForAQuestionMark(boolean embedded) {
		try (KvClient client = client(embedded)) {
			client.put("bob?", "1");
			String half = "bob" + Character.MIN_HIGH_SURROGATE;
			assertThatIllegalArgumentException().isThrownBy(() -> client.get(half));
			assertThatIllegalArgumentException().isThrownBy(() -> client.put(half, "2"));
			assertThatIllegalArgumentException().isThrownBy(() -> client.put("a", half));
			assertThatIllegalArgumentException().isThrownBy(() -> client.delete(half));
			assertThat(client.getAll("")).singleElement().returns("1", KvEntry::text);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void existingKeyIsNotReplacedByPutIfAbsent(boolean embedded) {
		try (KvClient client = client(embedded)) {
			assertThat(client.putIfAbsent("a", bytes("1"))).isPositive();
			assertThat(client.putIfAbsent("a", bytes("2"))).isZero();
			assertThat(requireNonNull(client.get("a")).text()).isEqualTo("1");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void keyIsOnlySetWithTheExpectedRevision(boolean embedded) {
		try (KvClient client = client(embedded)) {
			long first = client.compareAndSet("a", 0, bytes("1"));
			assertThat(first).isPositive();
			assertThat(client.compareAndSet("a", 0, bytes("2"))).isZero();
			assertThat(client.compareAndSet("a", first, bytes("3"))).isEqualTo(first + 1);
			assertThat(requireNonNull(client.get("a")).text()).isEqualTo("3");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("integration")
	void prefixIsReadInPagesAndDeletedAtOnce(boolean embedded) {
		int count = PagedRead.FIRST_PAGE * 2 + 1;
		try (KvClient client = client(embedded)) {
			for (int i = 0; i < count; i++) {
				client.put("p/%05d".formatted(i), "v" + i);
			}
			client.put("q", "other");
			List<KvEntry> all = client.getAll("p/");
			assertThat(all).hasSize(count).isSortedAccordingTo((a, b) -> a.keyText().compareTo(b.keyText()));
			assertThat(client.getAll("")).hasSize(count + 1);
			assertThat(client.deleteAll("p/")).isEqualTo(count);
			assertThat(client.getAll("")).extracting(KvEntry::keyText).containsExactly("q");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void rejectedRequestFailsWithAnErrorOfEtcd(boolean embedded) {
		try (KvClient client = client(embedded)) {
			assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> client.get(""))
				.satisfies((ex) -> assertThat(ex.error()).isEqualTo(EtcdError.EMPTY_KEY));
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void watchDeliversInitialValuesAndThenChanges(boolean embedded) throws Exception {
		BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();
		try (KvClient client = client(embedded)) {
			client.put("p/a", "1");
			KvWatchRequest request = KvWatchRequest.prefix("p/").initialValues().previousValues();
			try (KvWatch watch = client.watch(request, events::addAll)) {
				watch.started().get(30, TimeUnit.SECONDS);
				client.put("p/a", "2");
				client.put("q", "other");
				client.delete("p/a");
				assertThat(next(events).text()).isEqualTo("1");
				KvEvent changed = next(events);
				assertThat(changed.text()).isEqualTo("2");
				assertThat(requireNonNull(changed.previous()).text()).isEqualTo("1");
				assertThat(next(events).isDelete()).isTrue();
				assertThat(watch.isRunning()).isTrue();
			}
			assertThat(events).isEmpty();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void leaseIsRevokedWhenTheClientIsClosed(boolean embedded) {
		try (KvClient other = client(true)) {
			try (KvClient client = client(embedded)) {
				KvLease lease = client.lease(Duration.ofSeconds(60), (lost) -> {
				});
				client.put("a", bytes("1"), lease);
				assertThat(lease.isAlive()).isTrue();
				assertThat(lease.remaining()).isPositive();
				assertThat(requireNonNull(other.get("a")).lease()).isEqualTo(lease.id());
			}
			assertThat(other.get("a")).isNull();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void closedClientRejectsWatchesAndLeases(boolean embedded) {
		KvClient client = client(embedded);
		client.close();
		assertThatExceptionOfType(IllegalStateException.class)
			.isThrownBy(() -> client.watch(KvWatchRequest.key("a"), (events) -> {
			}));
		assertThatExceptionOfType(IllegalStateException.class)
			.isThrownBy(() -> client.lease(Duration.ofSeconds(1), (lost) -> {
			}));
	}

	private static KvEvent next(BlockingQueue<KvEvent> events) throws InterruptedException {
		return requireNonNull(events.poll(30, TimeUnit.SECONDS), "no event");
	}

	@Test
	void entryHasAReadableStringForm() {
		assertThat(KvEntry.of(bytes("flags/b\u00e9ta"), bytes("on"), 2, 3, 2, 0))
			.hasToString("KvEntry[key=flags/b\u00e9ta, value=on, createRevision=2, modRevision=3, version=2, lease=0]");
		ByteString binary = ByteString.copyFrom(new byte[] { (byte) 0xff, 'a' });
		ByteString large = bytes("\u00e9".repeat(500_000));
		assertThat(KvEntry.of(binary, large, 2, 3, 2, 0).toString())
			.startsWith("KvEntry[key=\\xffa, value=\u00e9\u00e9")
			.contains("\u00e9(bytes=1000000,")
			.hasSizeLessThan(300);
	}

}
