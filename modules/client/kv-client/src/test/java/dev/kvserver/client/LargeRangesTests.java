package dev.kvserver.client;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Ranges that take several requests, on a store that is changed and compacted. */
class LargeRangesTests {

	private static final String MEGABYTE = "x".repeat(1 << 20);

	private final TestServer server = new TestServer();

	private final KvClient writer = KvClient.builder(this.server.server().store()).build();

	private final List<RangeResponse> pages = new CopyOnWriteArrayList<>();

	private final AtomicInteger requests = new AtomicInteger();

	private final BlockingQueue<List<KvEvent>> calls = new LinkedBlockingQueue<>();

	/** Gets the number of each read before that is sent, beginning with 0. */
	private volatile IntConsumer beforeRead = (number) -> {
	};

	private final KvStore observed = new ForwardingStore(this.server.server().store()) {

		@Override
		public CompletableFuture<RangeResponse> range(RangeRequest request) {
			LargeRangesTests.this.beforeRead.accept(LargeRangesTests.this.requests.getAndIncrement());
			return super.range(request).thenApply((page) -> {
				LargeRangesTests.this.pages.add(page);
				return page;
			});
		}

	};

	private final KvClient client = KvClient.builder(this.observed).build();

	private final KvValues<String> values = KvValues.of(this.client, "p/", KvCodec.text());

	@AfterEach
	void stop() {
		this.client.close();
		this.writer.close();
		this.server.close();
	}

	private void fill(int keys, String value) {
		IntStream.range(0, keys).forEach((i) -> this.writer.put(key(i), value));
	}

	private static String key(int number) {
		return "p/%03d".formatted(number);
	}

	private void compact() {
		long revision = this.writer.put("other", "");
		this.writer.store().compact(CompactionRequest.newBuilder().setRevision(revision).build()).join();
	}

	private void start(boolean acceptsParts, Consumer<List<KvEvent>> listener) throws Exception {
		this.client.watch(KvWatchRequest.prefix("p/").initialValues(), new KvWatchListener() {

			@Override
			public void onEvents(List<KvEvent> events) {
				LargeRangesTests.this.calls.add(events);
				listener.accept(events);
			}

			@Override
			public boolean acceptsPartialRevisions() {
				return acceptsParts;
			}

		}).started().get(60, TimeUnit.SECONDS);
	}

	/**
	 * Checks that the calls so far lead to the state of the store, with no repetition.
	 */
	private void assertCallsAreTheStore() {
		List<KvEvent> events = this.calls.stream().flatMap(List::stream).toList();
		assertThat(events).extracting((event) -> event.keyText() + "@" + event.revision()).doesNotHaveDuplicates();
		Map<String, KvEntry> copy = new TreeMap<>();
		events.forEach((event) -> copy.compute(event.keyText(), (key, old) -> event.isDelete() ? null : event.entry()));
		assertThat(copy.values()).containsExactlyElementsOf(this.writer.getAll("p/"));
		this.calls.clear();
		this.writer.put("p/end", "");
		assertThat(EventLog.next(this.calls)).extracting(KvEvent::keyText).containsExactly("p/end");
	}

	@Test
	void listOfOrdinarySizeSurvivesACompactionBeforeEachRequest() {
		fill(100, "v");
		this.beforeRead = (number) -> compact();
		assertThat(this.values.list().peek((entry) -> compact())).hasSize(100);
		assertThat(this.values.list(40, null).entries()).hasSize(40);
		assertThat(this.client.getAll("p/")).hasSize(100);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 16, 17, 50 })
	void pageOnlyReadsOneKeyMoreThanItsLimit(int limit) {
		fill(60, "v");
		assertThat(this.values.list(limit, null).entries()).hasSize(limit);
		assertThat(this.pages.stream().mapToInt(RangeResponse::getKvsCount).sum()).isEqualTo(limit + 1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void initialValuesOfOrdinarySizeAreOneCallOfOneRevision(boolean acceptsParts) throws Exception {
		fill(100, "v");
		this.beforeRead = (number) -> {
			this.writer.put(key(0), "changed");
			if (number == 1) {
				this.writer.delete(key(1));
			}
			compact();
		};
		start(acceptsParts, (events) -> {
		});
		assertThat(this.calls).singleElement().satisfies((events) -> assertThat(events).hasSize(99));
		assertCallsAreTheStore();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@Tag("integration")
	void largeInitialValuesEndDespiteACompactionBeforeEachRequest(boolean acceptsParts) throws Exception {
		fill(36, MEGABYTE);
		this.beforeRead = (number) -> {
			if (number < 8) {
				this.writer.put(key(number), "changed");
				this.writer.put(key(8 + number) + "/new", "created");
				this.writer.delete(key(15 - number));
				this.writer.put(key(35 - number), "changed before it is read");
			}
			compact();
		};
		start(acceptsParts, (events) -> {
		});
		assertThat(this.calls.size() > 1).isEqualTo(acceptsParts);
		assertThat(this.pages.stream().mapToLong(RangeResponse::getSerializedSize).sum()).isLessThan(37 << 20);
		assertThat(this.pages.subList(1, this.pages.size())).allMatch((page) -> page.getSerializedSize() < 20 << 20);
		assertCallsAreTheStore();
	}

	@Test
	@Tag("integration")
	void listenerThatIsSlowerThanTheCompactionsGetsEachValueOnce() throws Exception {
		fill((int) (HeapLimit.PART_BYTES >> 20) + 4, MEGABYTE);
		start(true, (events) -> compact());
		assertThat(this.calls).hasSizeGreaterThan(1);
		assertCallsAreTheStore();
	}

}
