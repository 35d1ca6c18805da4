package dev.kvserver.client.queue;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.client.TwoInstances.LONG;
import static dev.kvserver.client.TwoInstances.get;
import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A queue of numbers that two instances share. */
class KvQueueTests {

	private static final KvCodec<Integer> NUMBERS = KvCodec.of((number) -> ByteString.copyFromUtf8(number.toString()),
			(bytes) -> Integer.valueOf(bytes.toStringUtf8()));

	private final TwoInstances instances = new TwoInstances();

	private final VirtualTimer timer = new VirtualTimer();

	private final KvClient client = this.instances.far;

	private final KvQueue<Integer> near = queue(this.instances.near);

	private final KvQueue<Integer> far = queue(this.client);

	@AfterEach
	void stop() {
		this.instances.close();
	}

	private static KvQueue<Integer> queue(KvClient client) {
		return new KvQueues(client, "", LONG).queue("a", NUMBERS,
				KvRetryPolicy.builder()
					.maxAttempts(3)
					.initialDelay(Duration.ZERO)
					.maxDelay(Duration.ZERO)
					.unreadableTimeout(Duration.ZERO)
					.build());
	}

	/** A queue with the default delays, whose leases outlast them. */
	private <T> KvQueue<T> timed(KvCodec<T> codec, int attempts) {
		return timedQueues().queue("a", codec, attempts);
	}

	private KvQueues timedQueues() {
		KvClient timed = this.instances.client(this.instances.store,
				(builder) -> ClientInternals.withTimer(builder, this.timer).requestTimeout(Duration.ofDays(1)));
		return new KvQueues(timed, "", Duration.ofDays(1));
	}

	/** A queue whose responses to claims pass through a function. */
	private KvQueue<Integer> afterClaim(Function<TxnResponse, CompletableFuture<TxnResponse>> response) {
		return queue(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return (request.getFailureCount() > 0) ? super.txn(request).thenCompose(response) : super.txn(request);
			}

		}));
	}

	@Test
	void itemsAreClaimedInOrderAndAcknowledgedWithoutATrace() throws Exception {
		List<String> ids = IntStream.range(0, 6).mapToObj((i) -> ((i % 2 == 0) ? this.near : this.far).add(i)).toList();
		List<KvClaim<Integer>> claims = new ArrayList<>();
		for (int i = 0; i < 6; i++) {
			claims.add(((i % 3 == 0) ? this.near : this.far).take());
		}
		assertThat(claims).map(KvClaim::value).containsExactly(0, 1, 2, 3, 4, 5);
		assertThat(claims).map(KvClaim::id).isEqualTo(ids);
		assertThat(this.near.poll(Duration.ZERO)).isNull();
		assertThat(this.near.size()).isEqualTo(6);
		assertThat(claims).allMatch(KvClaim::acknowledge).noneMatch(KvClaim::isHeld).noneMatch(KvClaim::acknowledge);
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void laterLayoutStopsWorkersAndProducers() {
		Future<KvClaim<Integer>> waiting = this.instances.start(this.near::take);
		await().until(() -> this.instances.line.watches() > 0);
		this.client.put("a/format", "format-level=99");
		assertThatThrownBy(() -> get(waiting)).hasMessageContainingAll("'a/' has format level 99",
				Build.CURRENT.toString());

		this.client.put("a/queued/x", "1");
		this.client.put("a/failed/y", "2");
		List<KvEntry> before = this.client.getAll("");
		for (Callable<?> call : List.<Callable<?>>of(this.far::take, this.far::size, this.far::retryFailed,
				() -> this.far.add(3))) {
			assertThatThrownBy(call::call).isInstanceOf(UnsupportedFormatException.class);
		}
		assertThat(this.client.getAll("")).isEqualTo(before);
	}

	@Test
	void layoutThatChangesJustBeforeAClaimPreventsIt() {
		this.far.add(1);
		KvQueue<Integer> overtaken = queue(this.instances.client(new ForwardingStore(this.instances.store) {
			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				if (request.getFailureCount() > 0) {
					KvQueueTests.this.client.put("a/format", "format-level=99");
				}
				return super.txn(request);
			}
		}));
		assertThatThrownBy(overtaken::take).isInstanceOf(UnsupportedFormatException.class);
		assertThat(this.client.getAll("")).extracting(KvEntry::version).containsExactly(2L, 1L);
	}

	@Test
	void foreignValueIsNotMistakenForAFormatMarker() throws Exception {
		for (String value : List.of("", "2", "format-level=99999999999", "format-level=1")) {
			this.client.put("a/format", value);
			this.far.add(1);
			assertThat(this.far.take().acknowledge()).isTrue();
		}
	}

	@Test
	void itemOfADeadWorkerReturnsAndItsLateAcknowledgementIsRefused() throws Exception {
		this.near.add(1);
		// This worker does not learn of its loss.
		KvClaim<Integer> lost = queue(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return () -> {
				};
			}

		})).take();
		Future<KvClaim<Integer>> waiting = this.instances.start(this.near::take);
		await().until(() -> this.instances.line.watches() > 0);
		this.instances.expire(lost);
		KvClaim<Integer> next = get(waiting);
		assertThat(next.attempt()).isEqualTo(2);
		assertThat(next.token()).isGreaterThan(lost.token());
		assertThat(KvTxn.begin(this.client).ifHeld(lost).then().commit().succeeded()).isFalse();
		assertThat(lost.acknowledge()).isFalse();
		assertThat(this.far.size()).isOne();
		assertThat(next.acknowledge()).isTrue();
	}

	@Test
	void poisonousAndUndecodableItemsFailAndCanBeRetried() throws Exception {
		this.client.put("a/queued/0", "garbage");
		String poison = this.near.add(13);
		this.near.add(2);
		for (int attempt = 1; attempt <= 3; attempt++) {
			try (KvClaim<Integer> claim = this.near.take()) {
				assertThat(claim.id()).isEqualTo(poison);
				assertThat(claim.attempt()).isEqualTo(attempt);
			}
		}
		KvClaim<Integer> good = this.near.take();
		assertThat(good.value()).isEqualTo(2);
		assertThat(this.far.failed().list().map((item) -> item.entry().text())).containsExactly("garbage", "13");
		this.far.failed().delete("0");
		assertThat(this.far.retryFailed()).isOne();
		KvClaim<Integer> again = this.far.take();
		assertThat(List.of(again.id(), again.attempt())).isEqualTo(List.of(poison, 1L));
		assertThat(List.of(good, again)).allMatch(KvClaim::acknowledge);
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void delaysGrowAndAttemptsAreKeptAcrossInstances() throws Exception {
		KvQueue<Integer> queue = timed(NUMBERS, 4);
		String id = queue.add(1);
		KvClaim<Integer> claim = queue.take();
		for (int millis : new int[] { 1_000, 2_000, 4_000 }) {
			claim.close();
			this.timer.advance(Duration.ofMillis(millis - 1));
			assertThat(queue.poll(Duration.ZERO)).isNull();
			this.timer.advance(Duration.ofMillis(1));
			queue = timed(NUMBERS, 4);
			claim = requireNonNull(queue.poll(Duration.ZERO));
		}
		assertThat(claim.attempt()).isEqualTo(4);
		claim.close();
		assertThat(queue.poll(Duration.ZERO)).isNull();
		assertThat(this.client.getAll("")).map(KvEntry::keyText)
			.containsExactly("a/failed/" + id, "a/format", "a/reasons/" + id);
	}

	@Test
	void delayedItemsHoldNothingBackAndWakeUpAWorker() throws Exception {
		KvQueue<Integer> queue = timed(NUMBERS, 3);
		queue.add(-2, ChronoUnit.FOREVER.getDuration());
		queue.add(-1, Duration.ofHours(1));
		queue.add(1);
		this.timer.advance(Duration.ofSeconds(5));
		assertThat(queue.statistics()).isEqualTo(new QueueItems.Statistics(1, 2, 0, Duration.ofSeconds(5)));
		assertThat(queue.take().value()).isOne();
		Future<KvClaim<Integer>> waiting = this.instances.start(queue::take);
		assertThat(queue.poll(Duration.ZERO)).isNull();
		this.timer.advance(Duration.ofHours(1));
		assertThat(get(waiting).value()).isEqualTo(-1);
		assertThat(queue.poll(Duration.ZERO)).isNull();
		assertThat(queue.delayed().list().map(KvTypedEntry::value)).containsExactly(-1, -2);
	}

	@Test
	void deletedItemDoesNotReturnWithADelay() throws Exception {
		KvQueue<Integer> queue = timed(NUMBERS, 3);
		queue.add(1);
		try (KvClaim<Integer> claim = queue.take()) {
			queue.queued().delete(claim.id());
		}
		assertThat(queue.poll(Duration.ZERO)).isNull();
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void unreadableItemsAreLeftToOtherInstancesForATime() throws Exception {
		KvQueue<Integer> old = timed(NUMBERS, 1);
		KvQueue<String> next = timed(KvCodec.text(), 1);
		IntStream.range(0, 40).forEach((i) -> next.add("text", Duration.ofSeconds(i % 2)));
		old.add(1);
		this.timer.advance(Duration.ofSeconds(1));
		assertThat(old.take().acknowledge()).isTrue();
		assertThat(old.poll(Duration.ZERO)).isNull();
		assertThat(requireNonNull(next.poll(Duration.ZERO)).acknowledge()).isTrue();
		assertThat(old.size()).isEqualTo(39);
		this.timer.advance(Duration.ofMinutes(15));
		assertThat(old.poll(Duration.ZERO)).isNull();
		assertThat(old.statistics()).isEqualTo(new QueueItems.Statistics(0, 0, 39, Duration.ZERO));
	}

	@Test
	void unreadableItemAlsoFailsIfEachPollHasANewView() throws Exception {
		KvQueues queues = timedQueues();
		queues.queue("a", KvCodec.text()).add("text");
		assertThat(queues.queue("a", NUMBERS).poll(Duration.ZERO)).isNull();
		assertThat(this.near.statistics().failed()).isZero();
		this.timer.advance(Duration.ofMinutes(15));
		assertThat(queues.queue("a", NUMBERS).poll(Duration.ZERO)).isNull();
		assertThat(this.near.statistics().failed()).isOne();
	}

	@Test
	void itemWhoseDecodingEndsItsWorkersFails() throws Exception {
		KvCodec<Integer> fragile = KvCodec.of(NUMBERS::encode, (bytes) -> {
			if (NUMBERS.decode(bytes) == 13) {
				throw new StackOverflowError();
			}
			return NUMBERS.decode(bytes);
		});
		KvQueue<Integer> queue = new KvQueues(this.client, "", LONG).queue("a", fragile, 1);
		queue.add(13);
		queue.add(2);
		assertThatThrownBy(queue::take).isInstanceOf(StackOverflowError.class);
		assertThat(queue.take().value()).isEqualTo(2);
		assertThat(this.near.failed().list().map(KvTypedEntry::value)).containsExactly(13);
	}

	@Test
	void itemsThatOtherClientsAddOrDeleteDoNotBlockIt() throws Exception {
		this.client.put("a/queued/x/y", "1");
		KvClaim<Integer> deleted = this.near.take();
		this.client.put("a/queued/x", "2");
		assertThat(this.near.poll(Duration.ZERO)).isNull();
		this.client.delete("a/queued/x/y");
		assertThat(deleted.acknowledge()).isTrue();
		KvClaim<Integer> revoked = this.near.take();
		CompletableFuture<Void> notified = new CompletableFuture<>();
		revoked.onLost(() -> notified.complete(null));
		this.client.deleteAll("a/");
		get(notified);
		assertThat(this.near.poll(Duration.ofMillis(20))).isNull();
		assertThat(this.client.getAll("")).isEmpty();
	}

	@Test
	@Tag("integration")
	void manyWorkersProcessEachItemOnce() throws Exception {
		Queue<Integer> done = new ConcurrentLinkedQueue<>();
		List<Future<?>> workers = new ArrayList<>();
		for (int i = 0; i < 30; i++) {
			KvQueue<Integer> queue = (i % 2 == 0) ? this.near : this.far;
			workers.add(this.instances.start(() -> {
				for (int n = 0; n < 4; n++) {
					KvClaim<Integer> claim = queue.take();
					done.add(claim.value());
					assertThat(claim.acknowledge()).isTrue();
				}
				return null;
			}));
		}
		IntStream.range(0, 120).forEach(this.far::add);
		for (Future<?> worker : workers) {
			get(worker);
		}
		assertThat(done).hasSize(120).doesNotHaveDuplicates();
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void idleWorkerIsWokenUpWithoutTheValue() throws Exception {
		Queue<WatchResponse> responses = new ConcurrentLinkedQueue<>();
		KvQueue<Integer> queue = queue(this.instances.client(new ForwardingStore(this.instances.store) {
			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return super.watch(request, request.getRangeEnd().isEmpty() ? listener : (response) -> {
					responses.add(response);
					listener.onResponse(response);
				});
			}
		}));
		Future<KvClaim<Integer>> worker = this.instances.start(queue::take);
		await().until(() -> !responses.isEmpty());
		this.far.add(1);
		assertThat(get(worker).value()).isOne();
		List<ByteString> values = responses.stream()
			.flatMap((response) -> response.getEventsList().stream())
			.map((event) -> event.getKv().getValue())
			.toList();
		assertThat(values).isNotEmpty();
		// etcd ignores the field, and sends whole events.
		assertThat(values.stream().allMatch(ByteString::isEmpty)).isEqualTo(System.getProperty("kv.endpoint") == null);
	}

	@Test
	void newItemWakesUpOneOfManyIdleWorkers() throws Exception {
		AtomicLong reads = new AtomicLong();
		AtomicLong watches = new AtomicLong();
		KvQueue<Integer> queue = queue(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return super.txn(request).whenComplete((response, failure) -> reads.incrementAndGet());
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				watches.addAndGet(request.getRangeEnd().isEmpty() ? 0 : 1);
				return super.watch(request, listener);
			}

		}));
		Queue<KvClaim<Integer>> claims = new ConcurrentLinkedQueue<>();
		List<Future<Boolean>> workers = IntStream.range(0, 20)
			.mapToObj((i) -> this.instances.start(() -> claims.add(queue.take())))
			.toList();
		await().until(() -> reads.get() == 20 && watches.get() == 1);
		this.far.add(1);
		await().until(() -> claims.size() == 1 && watches.get() >= 2);
		// The first worker has read, claimed and counted, and the second one has read
		// once or twice.
		assertThat(reads.get()).isLessThanOrEqualTo(25);
		IntStream.range(1, 20).forEach(this.far::add);
		for (Future<Boolean> worker : workers) {
			get(worker);
		}
	}

	/** The count of a range is the number of keys that etcd visits. */
	@Test
	@Tag("integration")
	void longQueueIsNotReadForEachItem() throws Exception {
		for (int batch = 0; batch < 30; batch++) {
			KvTxn.Branch puts = KvTxn.begin(this.client).then();
			IntStream.range(batch * 100, batch * 100 + 100)
				.forEach((i) -> puts.put(KvValues.of(this.client, "a/queued/", NUMBERS), "%05d".formatted(i), i));
			puts.commit();
		}
		AtomicLong largest = new AtomicLong();
		KvQueue<Integer> queue = queue(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return super.txn(request).whenComplete((response, failure) -> response.getResponsesList()
					.forEach((each) -> largest.accumulateAndGet(each.getResponseRange().getCount(), Math::max)));
			}

		}));
		KvClaim<Integer> first = queue.take();
		assertThat(largest.getAndSet(0)).isEqualTo(3_000);
		for (int i = 1; i < 40; i++) {
			assertThat(this.far.take().value()).isEqualTo(i);
		}
		assertThat(queue.take().value()).isEqualTo(40);
		first.close();
		assertThat(queue.take().value()).isZero();
		assertThat(largest.get()).isLessThan(600);
		this.client.deleteAll("a/queued/00");
		assertThat(queue.take().value()).isEqualTo(1_000);
	}

	@Test
	void claimWithoutAResponseReturnsItsItem() throws Exception {
		this.near.add(1);
		AtomicBoolean first = new AtomicBoolean(true);
		KvQueue<Integer> queue = afterClaim((response) -> first.getAndSet(false)
				? CompletableFuture.failedFuture(new KvUnavailableException("lost", null))
				: CompletableFuture.completedFuture(response));
		assertThat(requireNonNull(queue.poll(LONG.dividedBy(2))).attempt()).isOne();
		assertThat(this.client.getAll("a/claims/")).hasSize(1);
	}

	@Test
	void workerGetsItsItemIfTheCountOfTheAttemptHasNoResponse() throws Exception {
		this.near.add(1);
		KvQueue<Integer> queue = queue(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				boolean counts = request.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut);
				return counts ? super.txn(request).thenApply((response) -> {
					throw new KvUnavailableException("lost", null);
				}) : super.txn(request);
			}

		}));
		try (KvClaim<Integer> claim = requireNonNull(queue.poll(Duration.ZERO))) {
			assertThat(claim.attempt()).isOne();
		}
		assertThat(this.far.take().attempt()).isEqualTo(2);
	}

	@Test
	void interruptDuringAClaimReturnsItsItem() throws Exception {
		this.near.add(1);
		KvQueue<Integer> queue = afterClaim((response) -> new CompletableFuture<>());
		Future<KvClaim<Integer>> taking = this.instances.start(queue::take);
		this.instances.awaitKeys("a/claims/", 1);
		taking.cancel(true);
		assertThat(requireNonNull(this.far.poll(LONG.dividedBy(2))).attempt()).isOne();
	}

	@Test
	void releaseWithoutAResponseHoldsBackNeitherAPollNorAnInterrupt() throws Exception {
		this.near.add(1);
		KvQueue<Integer> queue = queue(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
				return new CompletableFuture<>();
			}

		}, (builder) -> builder.requestTimeout(Duration.ofDays(1))));
		queue.take().close();
		assertThat(get(this.instances.start(() -> queue.poll(Duration.ofMillis(20))))).isNull();
		Future<?> interrupted = this.instances.start(() -> {
			Thread.currentThread().interrupt();
			return queue.take();
		});
		assertThatThrownBy(() -> get(interrupted)).hasCauseInstanceOf(InterruptedException.class);
	}

	@Test
	void pollEndsAlthoughEachOfItsRequestsHasAResponse() {
		this.near.add(1);
		KvQueue<Integer> queue = queue(this.instances.losingLeases());
		assertThatThrownBy(() -> get(this.instances.start(() -> queue.poll(Duration.ZERO))))
			.hasCauseInstanceOf(KvTimeoutException.class);
	}

	@Test
	void acknowledgementWithoutAResponseIsReportedAndEndsTheClaim() throws Exception {
		this.near.add(1);
		KvClaim<Integer> claim = this.near.take();
		this.instances.line.loseNextResponse();
		this.instances.line.cut();
		assertThatExceptionOfType(KvException.class).isThrownBy(claim::acknowledge)
			.matches(KvException::isOutcomeUnknown);
		assertThat(claim.isHeld()).isFalse();
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void workerWithoutAServerFailsUnlessItWaits() throws Exception {
		this.far.add(1);
		this.instances.line.cut();
		Future<KvClaim<Integer>> patient = this.instances.start(this.near::take);
		assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> this.near.poll(Duration.ofMillis(20)));
		this.instances.line.restore();
		assertThat(get(patient).value()).isOne();
	}

	@Test
	void closingTheClientReturnsItemsAndEndsWaiting() throws Exception {
		KvQueues queues = new KvQueues(this.instances.near, "", LONG);
		this.near.add(1);
		KvQueue<Integer> empty = queues.queue("a/queued", NUMBERS);
		Future<KvClaim<Integer>> waiting = this.instances.start(empty::take);
		await().until(() -> this.instances.line.watches() > 0);
		KvClaim<Integer> claim = this.near.take();
		CompletableFuture<Void> lost = new CompletableFuture<>();
		claim.onLost(() -> lost.complete(null));
		this.instances.near.close();
		assertThat(lost).isDone();
		assertThatThrownBy(() -> get(waiting)).cause().isInstanceOf(IllegalStateException.class);
		assertThatIllegalStateException().isThrownBy(this.near::take);
		assertThat(this.far.poll(Duration.ZERO)).isNotNull();
	}

}
