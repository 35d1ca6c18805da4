package dev.kvserver.client.value;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Only the clock of the client is moved, so the server keeps expired values, as after a
 * change of the leader.
 */
@Timeout(120)
class KvValuesTests {

	static final KvCodec<Integer> NUMBERS = KvCodec.of((number) -> ByteString.copyFromUtf8(number.toString()),
			(bytes) -> Integer.valueOf(bytes.toStringUtf8()));

	private static final Duration HOUR = Duration.ofHours(1);

	private final TestServer server = new TestServer();

	private final VirtualTimer timer = new VirtualTimer();

	private final KvClient client = ClientInternals
		.withTimer(KvClient.builder(this.server.server().store()), this.timer)
		.namespace("app/")
		.requestTimeout(Duration.ofMinutes(1))
		.build();

	private final KvValues<Integer> numbers = KvValues.of(this.client, "n/", NUMBERS);

	@AfterEach
	void close() {
		this.client.close();
		this.server.close();
	}

	private KvTypedEntry<Integer> entry(String key) {
		return requireNonNull(this.numbers.entry(key));
	}

	@Test
	void valuesAreStoredAsTheCodecEncodesThem() {
		assertThat(this.numbers.get("a")).isNull();
		long revision = this.numbers.put("a", 1);
		assertThat(requireNonNull(this.client.get("n/a")).text()).isEqualTo("1");
		assertThat(entry("a").key()).isEqualTo("a");
		assertThat(entry("a").revision()).isEqualTo(revision);
		assertThat(entry("a").expiresAt()).isNull();
		assertThat(this.numbers.putIfAbsent("a", 2)).isFalse();
		assertThat(this.numbers.get("a")).isEqualTo(1);
		assertThat(this.numbers.delete("a")).isTrue();
		assertThat(this.numbers.delete("a")).isFalse();
		assertThat(this.numbers.putIfAbsent("a", 2)).isTrue();
		assertThat(this.numbers.get("a")).isEqualTo(2);
	}

	@Test
	void updateCreatesChangesAndDeletes() {
		assertThat(this.numbers.update("a", (none) -> (none == null) ? 1 : 0)).isEqualTo(1);
		long revision = entry("a").revision();
		assertThat(this.numbers.update("a", (same) -> same)).isEqualTo(1);
		assertThatIllegalStateException().isThrownBy(() -> this.numbers.update("a", (any) -> {
			throw new IllegalStateException();
		}));
		assertThat(entry("a").revision()).isEqualTo(revision);
		assertThat(this.numbers.update("a", (any) -> null)).isNull();
		assertThat(this.client.get("n/a")).isNull();
	}

	@Test
	@Tag("integration")
	void concurrentUpdatesOfSeveralClientsAreNotLost() {
		try (KvClient remote = this.server.client((builder) -> builder.namespace("app/"))) {
			List<KvValues<Integer>> views = List.of(this.numbers, KvValues.of(remote, "n/", NUMBERS));
			IntStream.range(0, 200)
				.parallel()
				.forEach((i) -> views.get(i % 2).update("a", (sum) -> (sum == null) ? 1 : sum + 1));
		}
		assertThat(this.numbers.get("a")).isEqualTo(200);
	}

	@Test
	void expiredValueIsAbsentAlthoughTheServerHasIt() {
		for (String key : List.of("read", "deleted", "created", "updated", "compared")) {
			this.numbers.put(key, 1, HOUR);
		}
		assertThat(entry("read").expiresAt()).isEqualTo(this.timer.now().plus(HOUR));
		this.timer.advance(HOUR.minusMillis(1));
		assertThat(this.numbers.list()).hasSize(5);
		this.timer.advance(Duration.ofMillis(1));

		assertThat(this.client.getAll("n/")).hasSize(5);
		assertThat(this.numbers.list()).isEmpty();
		assertThat(this.numbers.get("read")).isNull();
		assertThat(this.numbers.delete("deleted")).isFalse();
		assertThat(this.numbers.putIfAbsent("created", 2)).isTrue();
		assertThat(this.numbers.update("updated", (none) -> (none == null) ? 2 : 0)).isEqualTo(2);
		assertThat(KvTxn.begin(this.client).ifExists(this.numbers, "compared").then().commit().succeeded()).isFalse();
		assertThat(this.numbers.list().map(KvTypedEntry::expiresAt)).containsExactly(null, null);
	}

	@Test
	void valueNeverExpiresEarly() {
		this.timer.advance(Duration.ofMillis(300));
		this.numbers.put("a", 1, HOUR);
		assertThat(entry("a").expiresAt()).isEqualTo(this.timer.now().plus(HOUR).plusMillis(700));
	}

	@Test
	void updateKeepsTheExpiryAndPutReplacesIt() {
		this.numbers.update("a", HOUR, (none) -> 1);
		Instant end = this.timer.now().plus(HOUR);
		this.timer.advance(Duration.ofMinutes(1));
		this.numbers.update("a", (one) -> 2);
		this.numbers.update("a", HOUR, (two) -> 3);
		assertThat(entry("a").expiresAt()).isEqualTo(end);
		this.numbers.put("a", 4, HOUR);
		assertThat(entry("a").expiresAt()).isEqualTo(end.plusSeconds(60));
		this.numbers.put("a", 5);
		assertThat(entry("a").expiresAt()).isNull();
	}

	@Test
	void valuesWithTheSameDeadlineShareLeasesOfLimitedSize() {
		IntStream.rangeClosed(0, Expiry.MAX_KEYS_PER_LEASE).forEach((i) -> this.numbers.put("k" + i, i, HOUR));
		assertThat(this.numbers.list()
			.collect(Collectors.groupingBy((each) -> each.entry().lease(), Collectors.counting()))
			.values()).containsExactlyInAnyOrder(1L, (long) Expiry.MAX_KEYS_PER_LEASE);
	}

	@Test
	void revokedLeaseIsReplaced() {
		this.numbers.put("a", 1, HOUR);
		this.client.store()
			.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(entry("a").entry().lease()).build())
			.join();
		this.numbers.put("b", 2, HOUR);
		assertThat(this.numbers.list().map(KvTypedEntry::key)).containsExactly("b");
	}

	@Test
	void otherLeasesHaveNoDeadline() {
		long etcdsFirst = 0x694d_9b7a_1234_5600L;
		assertThat(LongStream.range(0, 5_000).flatMap((i) -> LongStream.of(i, -i, etcdsFirst + i)).boxed())
			.allMatch((id) -> DeadlineLeases.deadline(id) == null);
	}

	@Test
	void invalidArgumentsAreRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.numbers.put("a", 1, Duration.ZERO));
		assertThatIllegalArgumentException().isThrownBy(() -> this.numbers.put("a", 1, Duration.ofDays(40_000)));
		assertThatIllegalArgumentException().isThrownBy(() -> this.numbers.list(0, null));
		assertThatIllegalArgumentException().isThrownBy(() -> this.numbers.list(1, "no token"));
	}

	@Test
	void listHasOneRevisionInAllPages() {
		IntStream.rangeClosed(0, PagedRead.FIRST_PAGE).forEach((i) -> this.numbers.put("k%04d".formatted(i), 1));
		Iterator<KvTypedEntry<Integer>> all = this.numbers.list().iterator();
		int sum = all.next().value();
		this.client.deleteAll("n/");
		while (all.hasNext()) {
			sum += all.next().value();
		}
		assertThat(sum).isEqualTo(PagedRead.FIRST_PAGE + 1);
	}

	@Test
	void pagesHaveEachValueOnce() {
		this.client.put("n0", "outside");
		IntStream.range(0, 6).forEach((i) -> this.numbers.put("k" + i, i, (i % 3 == 0) ? HOUR : HOUR.plus(HOUR)));
		for (int i = 6; i < 8; i++) {
			ByteString binary = ByteString.copyFrom(new byte[] { 'n', '/', (byte) (0xf0 + i) });
			this.client.store().put(PutRequest.newBuilder().setKey(binary).setValue(NUMBERS.encode(i)).build()).join();
		}
		this.timer.advance(HOUR);
		for (int limit : List.of(1, 2, 6)) {
			List<Integer> values = new ArrayList<>();
			String token = null;
			do {
				KvPage<Integer> page = this.numbers.list(limit, token);
				assertThat(page.entries()).hasSize(limit);
				values.addAll(page.values());
				token = page.next();
			}
			while (token != null);
			assertThat(values).containsExactly(1, 2, 4, 5, 6, 7);
		}
	}

	@Test
	void invalidValueOnlyAffectsItsOwnKey() throws InterruptedException {
		this.numbers.put("a", 1);
		long revision = this.client.put("n/b", "two");
		this.numbers.put("c", 3);
		assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> this.numbers.get("b"))
			.withMessage("The value of 'n/b' at revision %d cannot be decoded: For input string: \"two\"", revision)
			.matches((ex) -> ex.key().equals("n/b") && ex.revision() == revision && !ex.isOutcomeUnknown());
		assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> this.numbers.update("b", (any) -> 2));
		assertThat(this.numbers.list().map(KvTypedEntry::key)).containsExactly("a", "b", "c");
		assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> this.numbers.list(10, null).values());

		BlockingQueue<String> seen = new LinkedBlockingQueue<>();
		this.numbers
			.watchWithInitialValues((change) -> seen.add(change.isDeleted() ? change.key() : "" + change.value()));
		assertThat(this.numbers.delete("b")).isTrue();
		for (String expected : List.of("1", "3", "b")) {
			assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo(expected);
		}
	}

	@Test
	void watchHasEachChangeAfterItHasReturned() throws InterruptedException {
		this.numbers.put("before", 1);
		try (KvClient remote = this.server.client((builder) -> builder.namespace("app/"))) {
			BlockingQueue<String> seen = new LinkedBlockingQueue<>();
			KvValues.of(remote, "n/", NUMBERS).watch((change) -> seen.add(change.key() + "=" + change.value()));
			this.numbers.put("after", 2);
			assertThat(seen.poll(60, TimeUnit.SECONDS)).isEqualTo("after=2");
		}
	}

}
