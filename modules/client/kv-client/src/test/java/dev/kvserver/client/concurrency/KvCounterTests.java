package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvConflictException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

import static dev.kvserver.client.TwoInstances.get;
import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A counter that two instances share. */
class KvCounterTests {

	private final TwoInstances instances = new TwoInstances();

	private final KvClient client = this.instances.far;

	private final KvCounter near = new KvCounters(this.instances.near).counter("a");

	private final KvCounter far = new KvCounters(this.client).counter("a");

	@AfterEach
	void stop() {
		this.instances.close();
	}

	private KvEntry stored() {
		return requireNonNull(this.client.get("counters/a"));
	}

	@Test
	void blockingAdditionProcessesItsOwnResponse() {
		Thread caller = Thread.currentThread();
		CompletableFuture<Thread> processor = new CompletableFuture<>();
		KvCounter counter = new KvCounters(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				TxnResponse response = Futures.detached(() -> super.txn(request)).join();
				if (Requests.isRead(request)) {
					return CompletableFuture.completedFuture(response);
				}
				return CompletableFuture
					.runAsync(
							() -> await()
								.until(() -> LockSupport.getBlocker(caller) instanceof ForkJoinPool.ManagedBlocker),
							DaemonThreads.ASYNC)
					.thenApplyAsync((waiting) -> {
						processor.complete(Thread.currentThread());
						return response;
					}, BlockingCall.executor(DaemonThreads.ASYNC));
			}

		})).counter("a");
		assertThat(counter.incrementAndGet()).isOne();
		assertThat(processor).isCompletedWithValue(caller);
	}

	@Test
	void valueIsDecimalTextThatOthersCanSetAndDelete() {
		assertThat(this.near.get()).isZero();
		assertThat(this.near.incrementAndGet()).isOne();
		assertThat(this.far.addAndGet(-43)).isEqualTo(-42);
		assertThat(stored().text()).isEqualTo("-42");
		this.client.put("counters/a", "100");
		assertThat(this.near.incrementAndGet()).isEqualTo(101);
		assertThat(this.far.get()).isEqualTo(101);
		this.client.delete("counters/a");
		assertThat(this.near.incrementAndGet()).isOne();
	}

	@Test
	void eachConcurrentIncrementHasItsOwnResult() throws Exception {
		List<Future<List<Long>>> threads = new ArrayList<>();
		for (int i = 0; i < 16; i++) {
			KvCounter counter = (i % 2 == 0) ? this.near : this.far;
			threads.add(this.instances.start(() -> Stream.generate(counter::incrementAndGet).limit(25).toList()));
		}
		List<Long> results = new ArrayList<>();
		for (Future<List<Long>> thread : threads) {
			assertThat(get(thread)).isSorted();
			results.addAll(get(thread));
		}
		assertThat(results.stream().sorted())
			.containsExactlyElementsOf(LongStream.rangeClosed(1, 400).boxed().toList());
	}

	@Test
	void additionsDuringAWriteAreCombinedAndFailOneByOne() throws Exception {
		CompletableFuture<Void> open = new CompletableFuture<>();
		KvCounters counters = new KvCounters(this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return open.thenCompose((nothing) -> super.txn(request));
			}

		}), "counters/");
		List<CompletableFuture<Long>> results = LongStream.of(1, 10, Long.MAX_VALUE, 5, 100)
			.mapToObj((delta) -> counters.counter("a").addAndGetAsync(delta))
			.toList();
		results.get(3).cancel(true);
		open.complete(null);
		assertThat(List.of(get(results.get(0)), get(results.get(1)), get(results.get(4)))).containsExactly(1L, 11L,
				111L);
		assertThatThrownBy(() -> get(results.get(2))).hasMessageContaining("overflow");
		assertThat(stored().version()).isEqualTo(2);
	}

	@Test
	void counterStaysOneKeyWhileConflictsAreRare() {
		VirtualTimer timer = new VirtualTimer();
		List<KvCounter> counters = Stream.generate(() -> counter(timer)).limit(2).toList();
		for (int i = 0; i < 6; i++) {
			assertThat(counters.get(i % 2).incrementAndGet()).isEqualTo(i + 1);
			timer.advance(Duration.ofSeconds(1));
		}
		assertThat(this.client.getAll("counters/a")).extracting(KvEntry::text).containsExactly("6", "0");
	}

	@Test
	void competingInstancesMoveApartAndThenNeedOneRequestEach() {
		AtomicInteger requests = new AtomicInteger();
		List<KvCounter> counters = Stream.generate(() -> before(requests::incrementAndGet, new VirtualTimer()))
			.map((instance) -> new KvCounters(instance).counter("a"))
			.limit(3)
			.toList();
		for (int i = 0; i < 60; i++) {
			if (i == 30) {
				requests.set(0);
			}
			assertThat(counters.get(i % 3).addAndGet(2)).isEqualTo(2 * i + 2);
		}
		assertThat(requests).hasValue(30);
		assertThat(this.client.getAll("counters/a")).extracting(KvEntry::keyText)
			.containsExactly("counters/a", "counters/a/cell-00", "counters/a/cell-01", "counters/a/cell-63.counter");
		assertThat(this.far.get()).isEqualTo(120);
	}

	@Test
	void newInstancesReuseTheCellsOfEarlierOnes() {
		KvCounter lasting = counter(new VirtualTimer());
		for (int restarts = 0; restarts < 10; restarts++) {
			compete(lasting, counter(new VirtualTimer()));
		}
		assertThat(this.client.getAll("counters/a")).hasSize(3);
		assertThat(this.far.get()).isEqualTo(100);
	}

	/** If all losers went to the same cell, each round would only relieve one. */
	@Test
	void instanceThatKeepsLosingChoosesAmongMoreCells() {
		AtomicInteger losses = new AtomicInteger();
		KvClient loser = this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				if (request.getCompareCount() == 0 || losses.incrementAndGet() > 24) {
					return super.txn(request);
				}
				return put(Requests.put(request.getCompare(0).getKey(), Keys.of("0"), 0))
					.thenCompose((won) -> super.txn(request));
			}

		});
		assertThat(new KvCounters(loser).counter("a").incrementAndGet()).isOne();
		assertThat(this.client.getAll("counters/a")).hasSizeGreaterThan(5);
	}

	/** Uses only requests that etcdctl can send. */
	@Test
	void counterWithCellsCanBeReset() {
		List<KvCounter> counters = Stream.generate(() -> counter(new VirtualTimer())).limit(2).toList();
		compete(counters.get(0), counters.get(1));
		new KvCounters(this.client).counter("a/cell-phones").incrementAndGet();
		DeleteRangeRequest cells = DeleteRangeRequest.newBuilder()
			.setKey(Keys.of("counters/a/cell-00"))
			.setRangeEnd(Keys.of("counters/a/cell-63.counter"))
			.build();
		assertThat(Futures.await(this.client.store().deleteRange(cells)).getDeleted()).isOne();
		this.client.put("counters/a", "100");
		assertThat(counters.stream().map(KvCounter::incrementAndGet)).containsExactly(101L, 102L);
	}

	@Test
	void deletingTheKeyDeletesTheCounter() {
		List<KvCounter> counters = Stream.generate(() -> counter(new VirtualTimer())).limit(2).toList();
		for (int next : new int[] { 0, 1, 1, 0 }) {
			compete(counters.get(0), counters.get(1));
			assertThat(this.client.getAll("counters/a")).hasSize(3);
			this.client.delete("counters/a");
			assertThat(this.far.get()).isZero();
			assertThat(counters.get(next).incrementAndGet()).isOne();
			assertThat(this.client.getAll("counters/a")).hasSize(2);
			assertThat(counters.get(1 - next).incrementAndGet()).isEqualTo(2);
		}
	}

	@Test
	void setAndDeleteCoverAllCellsInOneRevision() {
		List<KvCounter> counters = Stream.generate(() -> counter(new VirtualTimer())).limit(2).toList();
		compete(counters.get(0), counters.get(1));
		this.client.put("counters/a/cell-07", "damaged");
		this.far.set(100);
		assertThat(Futures
			.await(Cells.read(ClientInternals.of(this.client).reader(), stored().key(), stored().modRevision()))
			.sum()).isEqualTo(100);
		assertThat(counters.stream().map(KvCounter::incrementAndGet)).containsExactly(101L, 102L);
		compete(counters.get(0), counters.get(1));
		assertThat(new KvCounters(before(counters.get(1)::incrementAndGet, new VirtualTimer())).counter("a").delete())
			.isTrue();
		assertThat(this.far.delete()).isFalse();
		assertThat(this.far.expire(Duration.ofHours(1))).isFalse();
		assertThat(this.client.getAll("counters/a")).isEmpty();
		assertThat(counters.stream().map(KvCounter::incrementAndGet)).containsExactly(1L, 2L);
	}

	@Test
	void expiryCoversAdditionsAndCellsThatArriveMeanwhile() {
		VirtualTimer timer = new VirtualTimer();
		List<KvCounter> counters = Stream.generate(() -> counter(timer)).limit(2).toList();
		this.far.set(0);
		AtomicInteger requests = new AtomicInteger();
		KvClient slow = before(() -> {
			if (requests.getAndIncrement() > 0) {
				compete(counters.get(0), counters.get(1));
			}
		}, timer);
		assertThat(new KvCounters(slow).counter("a").expire(Duration.ofHours(1))).isTrue();
		assertThat(this.client.getAll("counters/a")).hasSize(3)
			.extracting(KvEntry::lease)
			.containsOnly(stored().lease());
		assertThat(counters.get(0).incrementAndGet()).isEqualTo(10L * (requests.get() - 1) + 1);
		timer.advance(Duration.ofMinutes(61));
		assertThat(counters.get(0).expire(Duration.ofHours(1))).isFalse();
		assertThat(counters.stream().map(KvCounter::incrementAndGet)).containsExactly(1L, 2L);
		assertThat(this.client.getAll("counters/a")).extracting(KvEntry::lease).containsOnly(0L);
	}

	@Test
	void counterWithAllCellsGetsAnExpiry() {
		this.far.set(1);
		LongStream.range(100, 164)
			.forEach((cell) -> this.client.put("counters/a/cell-" + Long.toString(cell).substring(1), "1"));
		assertThat(this.far.expire(Duration.ofHours(1))).isTrue();
		assertThat(this.client.getAll("counters/a")).extracting(KvEntry::lease).doesNotContain(0L);
		assertThat(this.far.get()).isEqualTo(65);
	}

	@Test
	void newExpiryAfterEachAdditionCreatesNoCells() {
		for (int hours = 1; hours < 6; hours++) {
			assertThat(this.near.incrementAndGet()).isEqualTo(hours);
			this.near.expire(Duration.ofHours(hours));
		}
		assertThat(this.client.getAll("counters/a")).hasSize(2);
	}

	@Test
	void slowInstanceSucceedsWhileAnotherKeepsAddingAndMovingTheExpiry() {
		VirtualTimer timer = new VirtualTimer();
		KvCounter fast = counter(timer);
		AtomicInteger rounds = new AtomicInteger();
		KvCounter slow = new KvCounters(before(() -> {
			assertThat(rounds.incrementAndGet()).as("requests of the slow instance").isLessThan(30);
			fast.incrementAndGet();
			fast.expire(Duration.ofSeconds(600 + rounds.get() % 2));
		}, timer)).counter("a");
		for (int i = 1; i <= 10; i++) {
			assertThat(slow.incrementAndGet()).isEqualTo(rounds.get() + i);
			assertThat(this.client.getAll("counters/a")).allMatch((cell) -> cell.lease() >= stored().lease());
		}
		assertThat(slow.expire(Duration.ofHours(1))).isTrue();
		assertThat(slow.delete()).isTrue();
		assertThat(this.client.getAll("counters/a")).isEmpty();
	}

	@Test
	void additionNoticesThatAShortenedExpiryHasPassed() {
		VirtualTimer timer = new VirtualTimer();
		KvCounter counter = counter(timer);
		counter.set(5, Duration.ofHours(1));
		assertThat(counter.incrementAndGet()).isEqualTo(6);
		counter(timer).expire(Duration.ofSeconds(1));
		timer.advance(Duration.ofSeconds(2));
		assertThat(counter.incrementAndGet()).isOne();
	}

	@Test
	void lateAttemptAddsNothingEvenIfItsNumberHasReturned() throws Exception {
		this.far.set(5, Duration.ofHours(1));
		CompletableFuture<TxnRequest> late = new CompletableFuture<>();
		KvClient unlucky = this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return (!Requests.isRead(request) && late.complete(request))
						? CompletableFuture.failedFuture(new KvUnavailableException("lost", null)) : super.txn(request);
			}

		});
		assertThat(new KvCounters(unlucky).counter("a").incrementAndGet()).isEqualTo(6);
		assertThat(this.far.addAndGet(-1)).isEqualTo(5);
		assertThat(get(this.instances.store.txn(get(late))).getSucceeded()).isFalse();
	}

	@Test
	void expirySurvivesALostResponse() {
		this.far.set(5);
		KvClient unlucky = this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return Requests.isRead(request) ? super.txn(request) : super.txn(request).thenApply((response) -> {
					throw new KvUnavailableException("lost", null);
				});
			}

		});
		assertThat(new KvCounters(unlucky).counter("a").expire(Duration.ofHours(1))).isTrue();
		assertThat(stored().version()).isEqualTo(2);
	}

	@Test
	void cellsExpireWithTheKeyOfTheCounter() {
		VirtualTimer timer = new VirtualTimer();
		List<KvCounter> counters = Stream.generate(() -> counter(timer)).limit(2).toList();
		beginHour(timer);
		compete(counters.get(0), counters.get(1));
		assertThat(this.client.getAll("counters/a")).hasSize(3);
		for (int hour = 0; hour < 2; hour++) {
			timer.advance(Duration.ofHours(1));
			assertThat(counters.get(0).get()).isZero();
			beginHour(timer);
			assertThat(counters.stream().map(KvCounter::incrementAndGet)).containsExactly(1L, 2L);
		}
	}

	@Test
	void additionDuringWhichTheCounterExpiresHasItsResult() {
		VirtualTimer timer = new VirtualTimer();
		beginHour(timer);
		KvCounter late = new KvCounters(before(() -> timer.advance(Duration.ofMinutes(40)), timer)).counter("a");
		assertThat(late.addAndGet(5)).isEqualTo(5);
	}

	@Test
	void markerIsWrittenOnceAndGetsTheLeaseOfAKeyThatExists() {
		VirtualTimer timer = new VirtualTimer();
		beginHour(timer);
		KvCounter counter = counter(timer);
		counter.incrementAndGet();
		long first = stored().modRevision();
		counter.incrementAndGet();
		assertThat(this.client.get("counters/a/cell-63.counter")).extracting(KvEntry::modRevision, KvEntry::lease)
			.containsExactly(first, stored().lease());
	}

	private void beginHour(KvTimer timer) {
		KvClient instance = this.instances.client(this.instances.store,
				(builder) -> ClientInternals.withTimer(builder, timer));
		assertThat(KvValues.of(instance, "counters/", KvCodec.text()).putIfAbsent("a", "0", Duration.ofHours(1)))
			.isTrue();
	}

	@Test
	void additionBesideADamagedCellSaysWhetherItWasApplied() {
		this.near.incrementAndGet();
		this.client.put("counters/a/cell-07", "many");
		assertThatExceptionOfType(KvException.class).isThrownBy(this.near::incrementAndGet)
			.withMessageContainingAll("was added", "counters/a/cell-07")
			.matches(KvException::isOutcomeUnknown);
		assertThatExceptionOfType(KvDecodeException.class).isThrownBy(this.near::incrementAndGet);
		assertThat(stored().text()).isEqualTo("2");
	}

	@Test
	void noOtherNameSharesTheCells() {
		KvCounters counters = new KvCounters(this.client);
		List.of("ab", "a/b", "a/cell-", "a/cell-x1")
			.forEach((name) -> assertThat(counters.counter(name).incrementAndGet()).isOne());
		for (String name : List.of("a/cell-01", "a/cell-1", "a/cell-1000", "a/cell-01/b")) {
			assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> counters.counter(name));
		}
		this.far.set(0);
		this.client.put("counters/a/cell-1x", "100");
		this.client.put("counters/a/cell-100", "100");
		this.client.put("counters/a/cell-63", "5");
		assertThat(this.near.incrementAndGet()).isEqualTo(6);
	}

	/** The counter of a further instance. */
	private KvCounter counter(KvTimer timer) {
		return new KvCounters(
				this.instances.client(this.instances.store, (builder) -> ClientInternals.withTimer(builder, timer)))
			.counter("a");
	}

	/** Adds 10 in turns. */
	private static void compete(KvCounter first, KvCounter second) {
		for (int i = 0; i < 5; i++) {
			first.incrementAndGet();
			second.incrementAndGet();
		}
	}

	@Test
	void conflictsEndWithTheRequestTimeout() {
		VirtualTimer timer = new VirtualTimer();
		KvCounter loser = new KvCounters(before(() -> {
			this.far.incrementAndGet();
			timer.advance(TwoInstances.LONG);
		}, timer), "counters/").counter("a");
		assertThatExceptionOfType(KvConflictException.class).isThrownBy(() -> loser.addAndGet(100));
		assertThat(this.far.get()).as("after a read and two writes").isEqualTo(3);
	}

	/** A client that runs an action before each transaction. */
	private KvClient before(Runnable action, KvTimer timer) {
		return this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return CompletableFuture.runAsync(action, (task) -> new Thread(task).start())
					.thenCompose((nothing) -> super.txn(request));
			}

		}, (builder) -> ClientInternals.withTimer(builder, timer));
	}

	@Test
	void overflowChangesNothing() {
		for (long limit : new long[] { Long.MAX_VALUE, Long.MIN_VALUE }) {
			this.client.put("counters/a", Long.toString(limit));
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> this.near.addAndGet(Long.signum(limit)))
				.withMessageContainingAll("counters/a", "overflow")
				.matches((failure) -> !failure.isOutcomeUnknown());
			assertThat(this.far.get()).isEqualTo(limit);
		}
		this.client.put("counters/a", "0");
		assertThat(this.near.addAndGet(-1)).isEqualTo(-1);
	}

	@Test
	void otherValueIsReportedAndKept() {
		for (String garbage : List.of("many", "", "1.5", "9223372036854775808")) {
			long revision = this.client.put("counters/a", garbage);
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(this.near::incrementAndGet)
				.withMessageContainingAll("counters/a", "revision " + revision, "decimal");
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(this.near::get);
			assertThat(stored().modRevision()).isEqualTo(revision);
		}
		this.client.put("counters/a", "7");
		assertThat(this.near.incrementAndGet()).isEqualTo(8);
	}

	@Test
	void closedClientAddsNothing() {
		this.instances.near.close();
		assertThatIllegalStateException().isThrownBy(this.near::incrementAndGet);
		assertThat(this.far.get()).isZero();
	}

	@Test
	void idsAreNotReusedAfterACrashOrALostResponse() {
		KvIdGenerator crashed = this.near.idGenerator(10);
		assertThat(List.of(crashed.next(), crashed.next())).containsExactly(1L, 2L);
		assertThat(stored().version()).isOne();
		KvIdGenerator restarted = this.near.idGenerator(10);
		this.instances.line.loseNextResponse();
		if (this.instances.hasReceipts()) {
			assertThat(restarted.next()).isEqualTo(11);
			assertThat(this.far.get()).isEqualTo(20);
		}
		else {
			assertThatExceptionOfType(KvException.class).isThrownBy(restarted::next)
				.matches(KvException::isOutcomeUnknown);
			assertThat(restarted.next()).isEqualTo(21);
		}
	}

	@Test
	void idsOfAllThreadsAndInstancesAreUnique() throws Exception {
		List<KvIdGenerator> sources = List.of(this.near.idGenerator(20), this.far.idGenerator(50));
		List<Future<List<Long>>> threads = new ArrayList<>();
		for (int i = 0; i < 8; i++) {
			KvIdGenerator ids = sources.get(i % 2);
			threads.add(this.instances.start(() -> Stream.generate(ids::next).limit(100).toList()));
		}
		List<Long> all = new ArrayList<>();
		for (Future<List<Long>> thread : threads) {
			all.addAll(get(thread));
		}
		assertThat(all.stream().sorted()).containsExactlyElementsOf(LongStream.rangeClosed(1, 800).boxed().toList());
	}

}
