package dev.kvserver.client.internal.read;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall.Listener;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Watches that reconnect.
 */
class ResumingWatchTests {

	private static final Duration SOON = Duration.ofMillis(1);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final TestServer server = new TestServer();

	private final KvStore direct = this.server.server().store();

	private final EventLog log = new EventLog();

	private final KvClient client = client(this.server.endpoint());

	private static KvClient client(String endpoint) {
		GrpcKvStore store = GrpcKvStore.builder(List.of(endpoint))
			.requestTimeout(TIMEOUT)
			.retry(5, SOON, Duration.ofMillis(20))
			.build();
		return KvClient.builder(store).backoff(SOON, Duration.ofMillis(20)).onClose(store::close).build();
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	private void goAway() throws InterruptedException {
		this.server.server().drain();
		this.server.server().stopListening();
	}

	private long put(String key, String value) {
		return this.direct.put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	private static void awaitStart(KvWatch watch) throws Exception {
		watch.started().get(30, TimeUnit.SECONDS);
	}

	@Test
	@Tag("integration")
	void watchWithoutAResponseIsOpenedAgain() throws Exception {
		AtomicInteger calls = new AtomicInteger();
		GrpcKvStoreBuilder builder = GrpcKvStore.builder(List.of(this.server.endpoint()))
			.requestTimeout(Duration.ofSeconds(1))
			.customizer((channel) -> channel.intercept(new LostResponses(calls)));
		try (GrpcKvStore store = builder.build(); KvClient impatient = KvClient.builder(store).build()) {
			awaitStart(impatient.watch(KvWatchRequest.key("a"), this.log));
		}
		assertThat(calls).hasValueGreaterThan(1);
	}

	@Test
	void noEventIsLostOrRepeatedAfterReconnects() throws Exception {
		List<String> expected = new ArrayList<>();
		KvWatch watch = this.client.watch(KvWatchRequest.prefix("p/"), this.log);
		awaitStart(watch);
		for (int round = 0; round < 10; round++) {
			for (String when : List.of("before", "away", "after")) {
				if (when.equals("away")) {
					goAway();
				}
				for (int i = 0; i < 20; i++) {
					String value = round + " " + when + " " + i;
					put("p/" + i % 3, value);
					expected.add(value);
				}
				if (when.equals("away")) {
					this.server.server().listen();
				}
			}
		}
		List<String> received = new ArrayList<>();
		while (received.size() < expected.size()) {
			received.add(this.log.next().text());
		}
		assertThat(received).isEqualTo(expected);
		put("p/end", "end");
		assertThat(this.log.next().text()).isEqualTo("end");
		assertThat(this.log.compactions).isEmpty();
	}

	@Test
	void fragmentsAreJoinedAlsoAfterABreakBetweenThem() throws Exception {
		AtomicBoolean broken = new AtomicBoolean();
		KvStore splitting = new ForwardingStore(this.direct) {
			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return super.watch(request, (response) -> {
					listener.onResponse(response);
					if (response.getFragment() && !broken.getAndSet(true)) {
						listener.onEnded(EtcdError.STOPPED.exception());
					}
				});
			}
		};
		for (int i = 0; i < 5; i++) {
			put("p/" + i, "x".repeat(1 << 20));
		}
		BlockingQueue<Integer> calls = new LinkedBlockingQueue<>();
		try (KvClient joining = KvClient.builder(splitting).build()) {
			awaitStart(
					joining.watch(KvWatchRequest.prefix("p/").previousValues(), (events) -> calls.add(events.size())));
			joining.deleteAll("p/");
			assertThat(EventLog.next(calls)).isEqualTo(5);
			assertThat(broken).isTrue();
			put("p/end", "");
			assertThat(EventLog.next(calls)).isOne();
		}
	}

	@Test
	@Tag("integration")
	void writesAfterTheCallAreDelivered() throws Exception {
		this.client.put("connects", "");
		try (KvClient embedded = KvClient.builder(this.direct).build()) {
			for (int round = 0; round < 300; round++) {
				KvClient writer = (round % 2 == 0) ? this.client : embedded;
				KvWatch watch = writer.watch(KvWatchRequest.key("k" + round), this.log);
				writer.put("k" + round, "first");
				writer.put("k" + round, "second");
				assertThat(this.log.next().text()).isEqualTo("first");
				assertThat(this.log.next().text()).isEqualTo("second");
				watch.close();
			}
		}
	}

	@Test
	void watchContinuesAfterARestartOfTheServer(@TempDir Path directory) throws Exception {
		TestServer first = new TestServer((options) -> options.dataDirectory(directory));
		int port = first.server().port();
		try (KvClient other = client(first.endpoint())) {
			awaitStart(other.watch(KvWatchRequest.key("a"), this.log));
			other.put("a", "1");
			assertThat(this.log.next().text()).isEqualTo("1");
			first.close();
			try (TestServer second = new TestServer((options) -> options.dataDirectory(directory), port)) {
				assertThat(second.server().port()).isEqualTo(port);
				other.put("a", "2");
				assertThat(this.log.next().text()).isEqualTo("2");
			}
		}
		finally {
			first.close();
		}
		assertThat(this.log.events).isEmpty();
	}

	/** One of the endpoints can be a learner, which does not serve watches. */
	@Test
	void watchRejectedByALearnerIsResumed() throws Exception {
		UnreliableStore members = new UnreliableStore(this.direct);
		try (KvClient other = KvClient.builder(members).backoff(SOON, SOON).build()) {
			KvWatch watch = other.watch(KvWatchRequest.key("a"), this.log);
			awaitStart(watch);
			members.rejectWatches(EtcdError.NOT_SUPPORTED_FOR_LEARNER);
			put("a", "1");
			assertThat(this.log.next().text()).isEqualTo("1");
		}
		assertThat(this.log.failures).isEmpty();
	}

	@Test
	void lostDataIsReportedAsACompaction() throws Exception {
		TestServer first = new TestServer();
		int port = first.server().port();
		try (KvClient other = client(first.endpoint())) {
			awaitStart(other.watch(KvWatchRequest.prefix("p/").initialValues(), this.log));
			for (int i = 0; i < 10; i++) {
				other.put("p/a", "first " + i);
				assertThat(this.log.next().text()).isEqualTo("first " + i);
			}
			first.close();
			try (TestServer second = new TestServer((options) -> options, port)) {
				second.server().store().put("p/b", ByteString.copyFromUtf8("kept"), TIMEOUT);
				assertThat(EventLog.next(this.log.compactions)).isLessThan(10);
				assertThat(this.log.next().isDelete()).isTrue();
				assertThat(this.log.next().text()).isEqualTo("kept");
				other.put("p/a", "second");
				assertThat(this.log.next().text()).isEqualTo("second");
			}
		}
		finally {
			first.close();
		}
	}

	/** Otherwise, it would wait until the new server reaches its revision. */
	@Test
	void watchWithoutEventsDetectsLostData() throws Exception {
		for (int i = 0; i < 10; i++) {
			put("other", "x");
		}
		try (KvClient own = client(this.server.endpoint())) {
			awaitStart(own.watch(KvWatchRequest.prefix("a"), this.log));
			int port = this.server.server().port();
			this.server.close();
			try (TestServer second = new TestServer((options) -> options, port)) {
				assertThat(EventLog.next(this.log.compactions)).isLessThan(10);
				second.server().store().put("a", ByteString.EMPTY, TIMEOUT);
				assertThat(this.log.next().keyText()).isEqualTo("a");
			}
		}
	}

	/** As if the server had been replaced before the watch was created. */
	@Test
	void watchAfterAReadDetectsLostData() throws Exception {
		long revision = put("a", "1");
		List<KvEntry> read = this.client.getAll("a");
		this.client.watch(KvWatchRequest.key("a").afterRead(read, revision + 100), this.log);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(revision + 1);
		assertThat(this.log.next().text()).isEqualTo("1");
		put("a", "2");
		assertThat(this.log.next().text()).isEqualTo("2");
	}

	/** As if the replaced server had already reached the revision of the read. */
	@Test
	void watchAfterAReadDetectsOtherValuesAtTheSameRevision() throws Exception {
		put("p/a", "1");
		List<KvEntry> read = this.client.getAll("p/");
		this.direct.delete("p/a", TIMEOUT);
		put("p/b", "2");
		long revision = put("other", "2");
		this.client.watch(KvWatchRequest.prefix("p/").afterRead(read, revision), this.log);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(revision + 1);
		assertThat(this.log.next()).matches(KvEvent::isDelete).returns("p/a", KvEvent::keyText);
		assertThat(this.log.next().text()).isEqualTo("2");
	}

	@Test
	void watchAfterAReadDeliversLaterChanges() {
		long revision = put("a", "1");
		List<KvEntry> read = this.client.getAll("a");
		put("a", "2");
		this.client.watch(KvWatchRequest.key("a").afterRead(read, revision), this.log);
		assertThat(this.log.next().text()).isEqualTo("2");
		assertThat(this.log.compactions).isEmpty();
	}

	@Test
	void watchAfterAReadNeedsPuts() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> KvWatchRequest.key("a").onlyDeletes().afterRead(List.of(), 1));
	}

	@Test
	void compactionWhileDisconnectedIsReported() throws Exception {
		KvWatch watch = this.client.watch(KvWatchRequest.prefix("p/"), this.log);
		awaitStart(watch);
		goAway();
		put("p/a", "1");
		put("p/a", "2");
		long compacted = put("p/a", "3");
		put("p/a", "4");
		this.direct.compact(CompactionRequest.newBuilder().setRevision(compacted).setPhysical(true).build()).get();
		this.server.server().listen();
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(compacted);
		assertThat(this.log.next().text()).isEqualTo("3");
		assertThat(this.log.next().text()).isEqualTo("4");
		put("p/a", "5");
		assertThat(this.log.next().text()).isEqualTo("5");
		assertThat(watch.isRunning()).isTrue();
	}

	@Test
	void afterAGapAllKeysAreDeliveredAndThenTheRemainingHistory() throws Exception {
		put("p/unchanged", "0");
		awaitStart(this.client.watch(KvWatchRequest.prefix("p/"), this.log));
		goAway();
		put("p/a", "replaced");
		put("p/z", "1");
		put("p/a", "2");
		put("p/later", "replaced");
		put("p/gone", "replaced");
		long compacted = put("other", "");
		put("p/later", "3");
		this.direct.delete("p/gone", TIMEOUT);
		this.direct.compact(CompactionRequest.newBuilder().setRevision(compacted).setPhysical(true).build()).get();
		this.server.server().listen();
		for (String change : List.of("p/a=2", "p/gone=replaced", "p/later=replaced", "p/unchanged=0", "p/z=1",
				"p/later=3")) {
			KvEvent event = this.log.next();
			assertThat(event.keyText() + "=" + event.text()).isEqualTo(change);
		}
		assertThat(this.log.next()).matches(KvEvent::isDelete).returns("p/gone", KvEvent::keyText);
		put("p/a", "4");
		assertThat(this.log.next().text()).isEqualTo("4");
	}

	@Test
	void compactionDuringTheReloadIsReportedAndDoesNotRepeatTheKeys() throws Exception {
		long first = put("p/a", "1");
		long compacted = put("p/gone", "2");
		this.direct.compact(CompactionRequest.newBuilder().setRevision(compacted).build()).get();
		CountDownLatch release = new CountDownLatch(1);
		this.client.watch(KvWatchRequest.prefix("p/").fromRevision(first), new KvWatchListener() {

			@Override
			public void onEvents(List<KvEvent> events) {
				ResumingWatchTests.this.log.onEvents(events);
				awaitQuietly(release);
			}

			@Override
			public long onCompacted(long compactRevision) {
				return ResumingWatchTests.this.log.onCompacted(compactRevision);
			}

		});
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(compacted);
		assertThat(List.of(this.log.next().text(), this.log.next().text())).containsExactly("1", "2");
		this.direct.delete("p/gone", TIMEOUT);
		long again = put("p/b", "3");
		this.direct.compact(CompactionRequest.newBuilder().setRevision(again).build()).get();
		release.countDown();
		assertThat(this.log.next().text()).isEqualTo("3");
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(again + 1);
		put("p/a", "4");
		assertThat(this.log.next().text()).isEqualTo("4");
	}

	@Test
	void keysComeInPartsAfterAGap() throws Exception {
		long first = put("other", "");
		int keys = 3 * (int) (HeapLimit.PART_BYTES >> 20);
		for (int i = 0; i < keys; i++) {
			put("p/" + i, "x".repeat(1 << 20));
		}
		this.direct.compact(CompactionRequest.newBuilder().setRevision(put("other", "")).build()).get();
		BlockingQueue<Integer> calls = new LinkedBlockingQueue<>();
		this.client.watch(KvWatchRequest.prefix("p/").fromRevision(first), (events) -> calls.add(events.size()));
		int received = EventLog.next(calls);
		assertThat(received).isLessThan(keys);
		while (received < keys) {
			received += EventLog.next(calls);
		}
		assertThat(received).isEqualTo(keys);
	}

	@Test
	void watchOfDeletionsGetsNoPutsAfterAGap() throws Exception {
		long first = put("p/a", "1");
		this.direct.compact(CompactionRequest.newBuilder().setRevision(put("other", "")).build()).get();
		this.client.watch(KvWatchRequest.prefix("p/").onlyDeletes().fromRevision(first), this.log);
		this.direct.delete("p/a", TIMEOUT);
		assertThat(this.log.next().isDelete()).isTrue();
	}

	@Test
	void listenerChoosesTheRevisionAfterACompaction() throws Exception {
		long[] read = new long[1];
		KvWatchListener resyncing = new KvWatchListener() {

			@Override
			public void onEvents(List<KvEvent> events) {
				ResumingWatchTests.this.log.onEvents(events);
			}

			@Override
			public long onCompacted(long compactRevision) {
				read[0] = requireNonNull(ResumingWatchTests.this.client.get("p/a")).modRevision();
				ResumingWatchTests.this.log.onCompacted(compactRevision);
				return read[0] + 1;
			}

		};
		awaitStart(this.client.watch(KvWatchRequest.prefix("p/"), resyncing));
		goAway();
		long compacted = put("p/a", "1");
		put("p/a", "2");
		long last = put("p/a", "3");
		this.direct.compact(CompactionRequest.newBuilder().setRevision(compacted + 1).build()).get();
		this.server.server().listen();
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(compacted + 1);
		put("p/a", "4");
		assertThat(this.log.next().text()).isEqualTo("4");
		assertThat(read[0]).isEqualTo(last);
	}

	@Test
	void watchStartsAtTheRequestedRevision() throws Exception {
		put("a", "1");
		long second = put("a", "2");
		awaitStart(this.client.watch(KvWatchRequest.key("a").fromRevision(second), this.log));
		assertThat(this.log.next().text()).isEqualTo("2");
	}

	@Test
	void filtersApplyAfterAReconnect() throws Exception {
		awaitStart(this.client.watch(KvWatchRequest.key("a").onlyDeletes().previousValues(), this.log));
		put("a", "1");
		goAway();
		this.direct.delete("a", TIMEOUT);
		this.server.server().listen();
		KvEvent event = this.log.next();
		assertThat(event.isDelete()).isTrue();
		assertThat(requireNonNull(event.previous()).text()).isEqualTo("1");
	}

	@Test
	void slowListenerReceivesAllEventsWithoutDelayingOthers() throws Exception {
		CountDownLatch release = new CountDownLatch(1);
		EventLog slow = new EventLog();
		awaitStart(this.client.watch(KvWatchRequest.prefix("p/"), (events) -> {
			awaitQuietly(release);
			slow.onEvents(events);
		}));
		awaitStart(this.client.watch(KvWatchRequest.prefix("p/"), this.log));
		ByteString large = ByteString.copyFrom(new byte[64 * 1024]);
		int count = 150;
		for (int i = 0; i < count; i++) {
			this.direct.put("p/" + i, large, TIMEOUT);
		}
		for (int i = 0; i < count; i++) {
			assertThat(this.log.next().keyText()).isEqualTo("p/" + i);
		}
		assertThat(slow.events).isEmpty();
		release.countDown();
		for (int i = 0; i < count; i++) {
			assertThat(slow.next().keyText()).isEqualTo("p/" + i);
		}
	}

	@Test
	void listenerReceivesEventsAfterAnException() throws Exception {
		awaitStart(this.client.watch(KvWatchRequest.key("a"), (events) -> {
			this.log.onEvents(events);
			throw new IllegalStateException("on purpose");
		}));
		put("a", "1");
		put("a", "2");
		assertThat(this.log.next().text()).isEqualTo("1");
		assertThat(this.log.next().text()).isEqualTo("2");
	}

	@Test
	void closedWatchNeverStarts() throws Exception {
		goAway();
		KvWatch watch = this.client.watch(KvWatchRequest.key("a"), this.log);
		watch.close();
		watch.close();
		this.server.server().listen();
		put("a", "1");
		assertThat(watch.isRunning()).isFalse();
		assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> watch.started().join())
			.withCauseInstanceOf(CancellationException.class);
		awaitStart(this.client.watch(KvWatchRequest.key("a"), this.log));
		put("a", "2");
		assertThat(this.log.next().text()).isEqualTo("2");
	}

	@Test
	void numberOfWaitingResponsesIsLimited() throws Exception {
		Manual manual = new Manual(this.direct);
		CountDownLatch release = new CountDownLatch(1);
		try (KvClient own = KvClient.builder(manual).build()) {
			own.watch(KvWatchRequest.key("a"), (events) -> {
				awaitQuietly(release);
				this.log.onEvents(events);
			});
			KvStore.WatchListener stream = manual.stream();
			int sent = 0;
			while (stream.isReady()) {
				stream.onResponse(response(++sent));
			}
			assertThat(sent).isLessThanOrEqualTo(20);
			release.countDown();
			assertThat(manual.permitted.await(30, TimeUnit.SECONDS)).isTrue();
			assertThat(stream.isReady()).isTrue();
			stream.onResponse(response(sent));
			stream.onResponse(response(sent + 1));
			for (int i = 1; i <= sent + 1; i++) {
				// The repeated response is ignored.
				assertThat(this.log.next().revision()).isEqualTo(i);
			}
		}
	}

	private static WatchResponse response(long revision) {
		return WatchResponse.newBuilder()
			.setHeader(ResponseHeader.newBuilder().setRevision(revision))
			.addEvents(Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(revision)))
			.build();
	}

	private static void awaitQuietly(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** The test sends the responses of its streams. */
	private static final class Manual extends ForwardingStore {

		private final CountDownLatch opened = new CountDownLatch(1);

		private final CountDownLatch permitted = new CountDownLatch(1);

		private volatile @Nullable WatchListener listener;

		Manual(KvStore store) {
			super(store);
		}

		WatchListener stream() throws InterruptedException {
			assertThat(this.opened.await(30, TimeUnit.SECONDS)).isTrue();
			return requireNonNull(this.listener);
		}

		@Override
		public Watch watch(WatchCreateRequest request, WatchListener target) {
			this.listener = target;
			this.opened.countDown();
			return new Watch() {

				@Override
				public void close() {
					Manual.this.listener = null;
				}

				@Override
				public void ready() {
					Manual.this.permitted.countDown();
				}

			};
		}

	}

	/** The first call receives neither responses nor its end. */
	private record LostResponses(AtomicInteger calls) implements ClientInterceptor {

		@Override
		public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
			ClientCall<Q, R> call = next.newCall(method, options);
			if (this.calls.getAndIncrement() > 0) {
				return call;
			}
			return new SimpleForwardingClientCall<>(call) {

				@Override
				public void start(Listener<R> listener, Metadata headers) {
					super.start(new Listener<>() {
					}, headers);
				}

			};
		}

	}

}
