package dev.kvserver.client.concurrency;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import dev.kvserver.api.KvConflictException;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.spi.KvTimer;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.client.TwoInstances.get;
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
	void addersThatMeetInACellMoveApart() {
		KvAdder adder = new KvCounters(this.instances.near).adder("a");
		assertThat(adder.sum()).isZero();
		adder.increment();
		adder.add(2);
		assertThat(this.client.getAll("counters/")).extracting(KvEntry::text).containsExactly("3");
		this.client.put(this.client.getAll("counters/a/cell-").get(0).keyText(), "10");
		LongStream.of(1, 100, -300).forEach(adder::add);
		assertThat(this.client.getAll("counters/")).extracting(KvEntry::text).containsExactlyInAnyOrder("11", "-200");
		assertThat(adder.sum()).isEqualTo(-189);
	}

	@Test
	void adderHasALimitedNumberOfCellsThatNoOtherNameShares() {
		for (int restarts = 0; restarts < 200; restarts++) {
			new KvCounters(this.instances.near).adder("a").increment();
		}
		assertThat(this.client.getAll("counters/")).hasSizeBetween(2, 64);
		KvCounters counters = new KvCounters(this.client);
		List.of("ab", "a/b", "a/cell-01").forEach((name) -> counters.adder(name).increment());
		assertThat(this.far.incrementAndGet()).isOne();
		assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> counters.counter("a/cell-01"));
		assertThat(counters.counter("a/cell-1x").incrementAndGet()).isOne();
		assertThat(counters.adder("a").sum()).isEqualTo(200);
		counters.adder("a").add(Long.MAX_VALUE);
		assertThat(counters.adder("a").sum()).isEqualTo(Long.MIN_VALUE + 199);
	}

	@Test
	void conflictsEndWithTheRequestTimeout() {
		VirtualTimer timer = new VirtualTimer();
		KvCounter loser = new KvCounters(before(() -> {
			this.far.incrementAndGet();
			timer.advance(TwoInstances.LONG);
		}, timer), "counters/").counter("a");
		assertThatExceptionOfType(KvConflictException.class).isThrownBy(() -> loser.addAndGet(100));
		assertThat(this.far.get()).isEqualTo(2);
	}

	/** A client that runs an action before each transaction. */
	private KvClient before(Runnable action, KvTimer timer) {
		return this.instances.client(new ForwardingStore(this.instances.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return CompletableFuture.runAsync(action, (task) -> new Thread(task).start())
					.thenCompose((nothing) -> super.txn(request));
			}

		}, (builder) -> builder.timer(timer));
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
		assertThat(restarted.next()).isEqualTo(11);
		assertThat(this.far.get()).isEqualTo(20);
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
