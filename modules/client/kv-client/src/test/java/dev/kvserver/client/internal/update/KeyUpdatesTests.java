package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvStm;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.testing.Waiting;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.client.TwoInstances.LONG;
import static dev.kvserver.client.TwoInstances.get;
import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The requests of updates, and their turns within and between instances. */
class KeyUpdatesTests {

	private static final ByteString KEY = Keys.of("a");

	private final TwoInstances instances = new TwoInstances();

	private final RecordingStore store = new RecordingStore(this.instances.store);

	/** Its clock stands still. */
	private final KvClient client = this.instances.client(this.store,
			(builder) -> ClientInternals.withTimer(builder, new VirtualTimer()));

	private final KvClient other = this.instances.far;

	private final KvValues<String> values = KvValues.of(this.client, "", KvCodec.text());

	private final KeyUpdates updates = ClientInternals.of(this.client).updates();

	@AfterEach
	void stop() {
		this.instances.close();
	}

	/** Starts an update, and returns when it waits for its turn. */
	private Future<String> enqueue(UnaryOperator<@Nullable String> function) {
		CompletableFuture<Thread> thread = new CompletableFuture<>();
		Future<String> result = this.instances.start(() -> {
			thread.complete(Thread.currentThread());
			return requireNonNull(this.values.update("a", (value) -> {
				assertThat(Thread.currentThread()).isSameAs(thread.join());
				return function.apply(value);
			}));
		});
		await().until(() -> thread.join().getState() == Thread.State.WAITING);
		return result;
	}

	/** Writes "1" while other updates line up. */
	private List<Future<String>> afterAWrite(List<UnaryOperator<@Nullable String>> functions) {
		List<Future<String>> results = new ArrayList<>();
		this.values.update("a", (any) -> {
			functions.forEach((function) -> results.add(enqueue(function)));
			return "1";
		});
		return results;
	}

	@Test
	void waitingUpdatesNeedOneRequestAndOneRevisionEach() throws Exception {
		assertThat(get(afterAWrite(List.of((value) -> value + "2", (value) -> value + "3")).get(1))).isEqualTo("123");
		assertThat(this.store.requests).containsExactly("Range", "Txn", "Txn", "Txn");
		assertThat(requireNonNull(this.other.get("a")).version()).isEqualTo(3);
	}

	/**
	 * Appends "1" at a contended key while a second update waits. Its response is held
	 * back until that one has its result, which is returned.
	 */
	private String pipeline(String appended, boolean losing) throws Exception {
		KvClient patient = this.instances.client(this.store, (builder) -> builder.requestTimeout(Duration.ofDays(1)));
		KeyUpdates queued = ClientInternals.of(patient).updates();
		CompletableFuture<String> result = new CompletableFuture<>();
		Thread second = new Thread(() -> result.complete(queued.run(KEY, Duration.ofDays(1), (entry) -> {
			String value = requireNonNull(entry).text() + appended;
			return appended.isEmpty() ? Change.none(value) : Change.replace(Keys.of(value), value);
		})));
		second.setDaemon(true);
		this.store.nextTxns.add((send) -> {
			this.other.put("a", "0");
			second.start();
			await().until(() -> second.getState() == Thread.State.WAITING);
			return send.get();
		});
		this.store.nextTxns.add((send) -> {
			if (losing) {
				this.other.put("a", "other");
			}
			TxnResponse response = Futures.await(send.get());
			return result.thenApply((any) -> response);
		});
		get(this.instances.start(() -> queued.run(KEY, LONG,
				(entry) -> Change.replace(Keys.of(((entry != null) ? entry.text() : "") + "1"), true))));
		return get(result);
	}

	@Test
	void updatesOfAContendedKeyArePipelinedWithARevisionEach() throws Exception {
		assertThat(pipeline("2", false)).isEqualTo("012");
		assertThat(this.store.requests).containsExactly("Range", "Txn", "Txn", "Txn");
		assertThat(requireNonNull(this.other.get("a")).version()).isEqualTo(3);
	}

	@ParameterizedTest
	@ValueSource(strings = { "2", "" })
	void valueOfALosingPredecessorIsNeitherStoredNorReturned(String appended) throws Exception {
		assertThat(pipeline(appended, true)).isEqualTo("other" + appended);
		assertThat(requireNonNull(this.other.get("a")).text()).isEqualTo("other" + appended + "1");
	}

	@Test
	void pipelinesOfSeveralInstancesApplyEachUpdateOnce() throws Exception {
		List<Future<List<String>>> threads = new ArrayList<>();
		for (int instance = 0; instance < 3; instance++) {
			KvValues<String> own = KvValues.of(this.instances.client(new RecordingStore(this.instances.store)), "",
					KvCodec.text());
			Supplier<String> increment = () -> requireNonNull(
					own.update("a", (value) -> Integer.toString((value != null) ? Integer.parseInt(value) + 1 : 1)));
			for (int i = 0; i < 4; i++) {
				threads.add(this.instances.start(() -> Stream.generate(increment).limit(25).toList()));
			}
		}
		List<String> results = new ArrayList<>();
		for (Future<List<String>> thread : threads) {
			results.addAll(get(thread));
		}
		assertThat(results).doesNotHaveDuplicates();
		assertThat(this.values.get("a")).isEqualTo("300");
	}

	@Test
	void conflictReturnsTheValues() {
		UnaryOperator<@Nullable String> disturbed = (value) -> {
			if (!"other".equals(value)) {
				this.other.put("a", "other");
			}
			return value + "!";
		};
		assertThat(this.values.update("a", disturbed)).isEqualTo("other!");
		assertThat(this.store.requests).containsExactly("Range", "Txn", "Txn");
		this.store.requests.clear();
		this.other.put("b", "b");
		String both = KvStm.atomically(this.client,
				(stm) -> stm.get(this.values, "b") + stm.update(this.values, "a", disturbed));
		assertThat(both).isEqualTo("bother!");
		assertThat(this.store.requests).containsExactly("Range", "Range", "Txn", "Txn");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void outcomeWithoutAWriteIsConfirmedByARead(boolean throwing) throws Exception {
		List<Future<String>> results = afterAWrite(List.of((value) -> {
			if ("1".equals(value)) {
				this.other.put("a", "2");
				if (throwing) {
					throw new IllegalStateException();
				}
			}
			return value;
		}));
		assertThat(get(results.get(0))).isEqualTo("2");
		assertThat(this.store.requests).containsExactly("Range", "Txn", "Range");
	}

	@Test
	void interruptedUpdateLeavesTheQueue() {
		this.values.update("a", (none) -> {
			FutureTask<?> waiter = new FutureTask<>(() -> this.values.update("a", (value) -> "interrupted"), true);
			Thread thread = new Thread(waiter);
			thread.start();
			thread.interrupt();
			assertThatThrownBy(() -> get(waiter)).hasCauseInstanceOf(KvException.class);
			return "1";
		});
		assertThat(this.values.update("a", (value) -> value + "2")).isEqualTo("12");
	}

	@Test
	void nestedUpdateDoesNotWaitForAFunctionThatWaitsForIt() {
		KvClient patient = this.instances.client(this.store, (builder) -> builder.requestTimeout(Duration.ofDays(1)));
		KvValues<String> texts = KvValues.of(patient, "", KvCodec.text());
		String result = texts.update("a", (value) -> {
			if (value == null) {
				assertThat(this.instances
					.start(() -> requireNonNull(texts.update("b", (any) -> texts.update("a", (none) -> "1")))))
					.succeedsWithin(LONG);
				assertThat(this.instances.start(
						() -> requireNonNull(texts.updateAsync("c", (any) -> texts.update("a", (one) -> "2")).join())))
					.succeedsWithin(LONG);
			}
			return value + "3";
		});
		assertThat(result).isEqualTo("23");
	}

	/** Starts updates of a key one by one, each when the previous one waits. */
	private List<Future<Boolean>> lineUp(KeyUpdates queued, int count, Duration timeout,
			Function<@Nullable KvEntry, Change<Boolean>> function) {
		List<Future<Boolean>> results = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			FutureTask<Boolean> task = new FutureTask<>(() -> queued.run(KEY, timeout, function));
			Thread thread = new Thread(task);
			thread.setDaemon(true);
			thread.start();
			await().until(() -> task.isDone() || thread.getState() == Thread.State.WAITING);
			results.add(task);
		}
		return results;
	}

	/** The time that passes is far above the timeout of those that wait. */
	@Test
	void holderThatWaitsForTheStoreIsNotPassed() throws Exception {
		AtomicInteger calls = new AtomicInteger();
		List<Future<Boolean>> results = new ArrayList<>();
		this.store.nextTxns.add((send) -> {
			results.addAll(lineUp(this.updates, 3, Duration.ofMillis(1), (any) -> {
				calls.incrementAndGet();
				return Change.none(true);
			}));
			Waiting.pause(Duration.ofMillis(50));
			assertThat(calls).hasValue(0);
			return send.get();
		});
		this.values.update("a", (none) -> "1");
		for (Future<Boolean> result : results) {
			assertThat(get(result)).isTrue();
		}
	}

	@Test
	void queueContinuesInOrderBehindTheUpdateThatPassesAStuckFunction() {
		Queue<String> seen = new ConcurrentLinkedQueue<>();
		Queue<Future<Boolean>> results = new ConcurrentLinkedQueue<>();
		KvClient patient = this.instances.client(this.store, (builder) -> builder.requestTimeout(Duration.ofDays(1)));
		KeyUpdates queued = ClientInternals.of(patient).updates();
		Function<@Nullable KvEntry, Change<Boolean>> append = (entry) -> {
			seen.add(requireNonNull(entry).text());
			return Change.replace(Keys.of(entry.text() + "+"), true);
		};
		queued.run(KEY, LONG, (stuck) -> {
			assertThat(this.instances.start(() -> queued.run(KEY, Duration.ofMillis(1), (none) -> {
				results.addAll(lineUp(queued, 3, Duration.ofDays(1), append));
				return Change.put(Keys.of("1"), null, true);
			}))).succeedsWithin(LONG);
			results.forEach((result) -> assertThat(result).succeedsWithin(LONG));
			return Change.none(true);
		});
		assertThat(seen).containsExactly("1", "1+", "1++");
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void queueFailsAsAWholeAfterTwoUpdatesHaveFoundTheStoreUnavailable(int failures) throws Exception {
		List<Future<Boolean>> results = new ArrayList<>();
		IntStream.range(0, failures)
			.forEach((i) -> this.store.nextTxns
				.add((send) -> CompletableFuture.failedFuture(new KvTimeoutException("no response"))));
		assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> this.values.update("a", (none) -> {
			results.addAll(lineUp(this.updates, 3, LONG, (any) -> Change.replace(KEY, true)));
			return "1";
		}));
		if (failures == 1) {
			assertThat(get(results.get(2))).isTrue();
		}
		else {
			assertThatThrownBy(() -> get(results.get(2))).hasCauseInstanceOf(KvUnavailableException.class)
				.hasMessageContaining("Nothing was written")
				.cause()
				.matches((failure) -> !((KvUnavailableException) failure).isOutcomeUnknown(), "has a known outcome");
			assertThat(this.values.get("a")).isNull();
		}
		assertThat(this.values.update("a", (any) -> "later")).isEqualTo("later");
	}

	private CompletableFuture<String> append(String text) {
		return this.updates.submit(KEY, LONG, (entry) -> {
			String value = ((entry != null) ? entry.text() : "") + text;
			return Change.replace(Keys.of(value), value);
		});
	}

	@Test
	void rememberedValueIsNotMistakenForAnotherOneWithItsRevision() throws Exception {
		// The client sees the same if a restored store uses a revision again.
		this.store.rewrite = (txn) -> txn.toBuilder()
			.setSuccess(0, Requests.putOp(txn.getCompare(0).getKey(), Keys.of("restored"), 0))
			.build();
		get(append("1"));
		this.store.rewrite = UnaryOperator.identity();
		assertThat(get(append("2"))).isEqualTo("restored2");
		assertThat(this.store.requests).containsExactly("Range", "Txn", "Txn", "Txn");
	}

	@Test
	void keyThatOthersChangeIsReadLocallyInsteadOfLosingAComparison() throws Exception {
		get(append("1"));
		this.other.put("a", "2");
		get(append("3"));
		assertThat(this.store.requests).containsExactly("Range", "Txn", "Txn", "Txn");
		this.store.requests.clear();
		this.other.put("a", "4");
		assertThat(get(append("5"))).isEqualTo("45");
		assertThat(this.store.requests).containsExactly("Range", "Txn");
		assertThat(this.store.linearizableReads).hasValue(0);
		// Once the others have stopped, a write is one request again.
		for (int i = 0; i < 9; i++) {
			this.store.requests.clear();
			get(append("6"));
		}
		assertThat(this.store.requests).containsOnlyOnce("Txn").doesNotContain("Range");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "+" })
	void oldValueOfALocalReadIsNeitherStoredNorReturned(String appended) throws Exception {
		this.store.localRevision = this.other.put("a", "old");
		this.other.put("a", "new");
		assertThat(get(this.values.updateAsync("a", (value) -> value + appended))).isEqualTo("new" + appended);
		assertThat(this.values.get("a")).isEqualTo("new" + appended);
	}

	@Test
	void asynchronousUpdatesShareAWriteAndFailOneByOne() throws Exception {
		CompletableFuture<Void> open = new CompletableFuture<>();
		this.store.nextTxns.add((send) -> open.thenCompose((nothing) -> send.get()));
		CompletableFuture<@Nullable String> first = this.values.updateAsync("a", Duration.ofHours(1), (none) -> "1");
		await().until(this.store.nextTxns::isEmpty);
		List<CompletableFuture<@Nullable String>> waiting = Stream.of("2", "failing", "cancelled", "3")
			.map((text) -> this.values.updateAsync("a", (value) -> value + Integer.parseInt(text)))
			.toList();
		waiting.get(2).cancel(false);
		open.complete(null);
		assertThat(List.of(get(first), get(waiting.get(0)), get(waiting.get(3)))).containsExactly("1", "12", "123");
		assertThatThrownBy(() -> get(waiting.get(1))).hasCauseInstanceOf(NumberFormatException.class);
		KvEntry stored = requireNonNull(this.other.get("a"));
		assertThat(stored.version()).isEqualTo(2);
		assertThat(stored.lease()).isNotZero();
		assertThat(get(this.values.updateAsync("a", (value) -> null))).isNull();
		assertThat(this.other.get("a")).isNull();
	}

	@Test
	void rememberedValueExpires() throws Exception {
		get(this.updates.submit(KEY, LONG, (none) -> Change.put(Keys.of("1"), Duration.ofHours(1), true)));
		assertThat(get(append("2"))).isEqualTo("12");
		((VirtualTimer) ClientInternals.of(this.client).scheduler().timer()).advance(Duration.ofHours(2));
		assertThat(get(append("3"))).isEqualTo("3");
		assertThat(requireNonNull(this.other.get("a")).lease()).isZero();
	}

	/**
	 * The slow function only returns when it has lost, or when all the others have polled
	 * for a turn without writing. So it never wins by luck.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 1, 3 })
	void slowInstanceGetsATurnWithoutAFurtherKey(int others) throws Exception {
		Set<String> keys = ConcurrentHashMap.newKeySet();
		this.values.watch((change) -> keys.add(change.key()));
		AtomicBoolean done = new AtomicBoolean();
		AtomicLong written = new AtomicLong();
		List<RecordingStore> stores = Stream.generate(() -> new RecordingStore(this.instances.store))
			.limit(others)
			.toList();
		List<Future<?>> writers = new ArrayList<>();
		for (RecordingStore fast : stores) {
			KvValues<String> numbers = KvValues.of(this.instances.client(fast), "", KvCodec.text());
			writers.add(this.instances.start(() -> {
				while (!done.get()) {
					String sum = get(numbers.updateAsync("a",
							(value) -> Long.toString((value != null) ? Long.parseLong(value) + 1 : 1)));
					written.accumulateAndGet(Long.parseLong(sum), Math::max);
				}
				return true;
			}));
		}
		this.updates.run(KEY, LONG, (entry) -> {
			long value = (entry != null) ? Long.parseLong(entry.text()) : 0;
			await().until(() -> written.get() > value || stores.stream().allMatch((fast) -> fast.polls.get() > 2));
			return Change.replace(Keys.of(Long.toString(value + 1_000_000_000)), true);
		});
		await().until(() -> written.get() > 1_000_000_000);
		done.set(true);
		for (Future<?> writer : writers) {
			get(writer);
		}
		this.other.put("end", "");
		await().until(() -> keys.contains("end"));
		assertThat(keys).containsOnly("a", "end");
	}

	/** Returns the reservation of an instance that has lost four times. */
	private Reservation loser() {
		Reservation reservation = newReservation();
		IntStream.range(0, 4).forEach((i) -> reservation.afterAttempt(false, 0, 0));
		return reservation;
	}

	private Reservation newReservation() {
		ClientParts parts = ClientInternals.of(this.client);
		return new Reservation(parts.leases(), parts.scheduler().timer(),
				Keys.of(parts.store().namespace()).concat(KEY), false);
	}

	/** Runs one poll, and returns its requests. */
	private List<String> poll(Reservation reservation) {
		this.store.requests.clear();
		Step.run(() -> reservation.beforeAttempt(0, (waited) -> Step.END));
		return List.copyOf(this.store.requests);
	}

	@Test
	void instanceThatHasWaitedLongIsNotPassedOver() {
		this.store.leasesNeverExpire = true;
		Reservation holder = loser();
		assertThat(poll(holder)).contains("LeaseGrant");
		Reservation slow = loser();
		await().until(() -> poll(slow).contains("LeaseGrant"));
		holder.end().run();
		await().until(() -> poll(loser()).equals(List.of("LeaseTimeToLive", "LeaseTimeToLive")));
		await().until(() -> poll(slow).contains("LeaseRevoke"));
	}

	@Test
	void turnOfADeadInstanceFailsNoUpdate() {
		this.store.leasesNeverExpire = true;
		assertThat(poll(loser())).contains("LeaseGrant");
		for (int i = 0; i < 20; i++) {
			this.updates.run(KEY, Duration.ofMillis(100), (any) -> Change.replace(KEY, true));
		}
		assertThat(requireNonNull(this.other.get("a")).version()).isEqualTo(20);
	}

	@Test
	void waitForAnElectionDoesNotCountAsConflicts() throws Exception {
		VirtualTimer timer = (VirtualTimer) ClientInternals.of(this.client).scheduler().timer();
		for (Duration wait : List.of(Duration.ZERO, LONG.multipliedBy(2), Duration.ZERO)) {
			this.store.nextTxns.add((send) -> {
				timer.advance(wait);
				return this.other.putAsync("a", Keys.of("other")).thenCompose((revision) -> send.get());
			});
		}
		assertThat(get(append("1"))).isEqualTo("other1");
	}

	@Test
	void conflictsEndWithAnUpdateThatWritesNothing() {
		AtomicInteger calls = new AtomicInteger();
		this.values.update("a", (value) -> {
			if (calls.incrementAndGet() > 6) {
				return value;
			}
			this.other.put("a", "other");
			return "lost";
		});
		assertThat(this.store.requests).contains("LeaseGrant");
		// The first call after a turn looks for the turn of another instance.
		this.values.update("a", (value) -> value);
		this.store.requests.clear();
		this.values.update("a", (value) -> value);
		assertThat(this.store.requests).containsExactly("Range");
	}

	@Test
	void updateWaitsForItsPredecessorAtMostForItsOwnTimeout() {
		KvClient patient = this.instances.client(this.store, (builder) -> builder.requestTimeout(Duration.ofDays(1)));
		KeyUpdates queued = ClientInternals.of(patient).updates();
		queued.run(KEY, LONG, (none) -> {
			Future<Boolean> second = this.instances
				.start(() -> queued.run(KEY, Duration.ofMillis(1), (any) -> Change.none(true)));
			assertThat(second).succeedsWithin(LONG);
			return Change.none(true);
		});
	}

	@Test
	void slowFunctionReservesEarlyAndForSeveralAttempts() {
		Reservation slow = newReservation();
		IntStream.range(0, 2).forEach((i) -> slow.afterAttempt(false, Duration.ofSeconds(3).toNanos(), 0));
		assertThat(poll(slow)).contains("LeaseGrant");
		assertThat(this.store.requestedSeconds).isEqualTo(9);
	}

	@Test
	void expiredTurnIsNotRevoked() {
		Reservation expired = loser();
		assertThat(poll(expired)).contains("LeaseGrant");
		((VirtualTimer) ClientInternals.of(this.client).scheduler().timer()).advance(LONG);
		expired.end().run();
		assertThat(this.store.requests).doesNotContain("LeaseRevoke");
	}

	@Test
	void turnIsRevokedAfterAFailoverThatHasOutlastedIt() {
		Reservation delayed = loser();
		assertThat(poll(delayed)).contains("LeaseGrant");
		((VirtualTimer) ClientInternals.of(this.client).scheduler().timer()).advance(Duration.ofSeconds(3));
		delayed.end().run();
		assertThat(this.store.requests).contains("LeaseRevoke");
	}

	@Test
	void failedReservationIsNotRepeatedByTheNextUpdate() {
		this.store.rewriteGrant = (lease) -> {
			throw new IllegalStateException();
		};
		Reservation reservation = loser();
		assertThat(poll(reservation)).contains("LeaseGrant");
		assertThat(poll(reservation)).isEmpty();
	}

	private interface TxnWrapper {

		CompletableFuture<TxnResponse> apply(Supplier<CompletableFuture<TxnResponse>> send);

	}

	private static final class RecordingStore extends ForwardingStore {

		private final Queue<String> requests = new ConcurrentLinkedQueue<>();

		/** Since the last transaction. */
		private final AtomicInteger polls = new AtomicInteger();

		/** Each wraps one transaction. */
		private final Queue<TxnWrapper> nextTxns = new ConcurrentLinkedQueue<>();

		private volatile UnaryOperator<TxnRequest> rewrite = UnaryOperator.identity();

		private volatile UnaryOperator<LeaseGrantResponse> rewriteGrant = UnaryOperator.identity();

		private volatile boolean leasesNeverExpire;

		private volatile long requestedSeconds;

		private final AtomicInteger linearizableReads = new AtomicInteger();

		/** What a serializable read sees; 0 for the current revision. */
		private volatile long localRevision;

		RecordingStore(KvStore store) {
			super(store);
		}

		@Override
		public CompletableFuture<RangeResponse> range(RangeRequest request) {
			if (request.getSerializable()) {
				return super.range(request.toBuilder().setRevision(this.localRevision).build());
			}
			this.linearizableReads.incrementAndGet();
			return super.range(request);
		}

		@Override
		public CompletableFuture<TxnResponse> txn(TxnRequest request) {
			this.polls.set(0);
			TxnWrapper wrapper = Objects.requireNonNullElse(this.nextTxns.poll(), Supplier::get);
			return wrapper.apply(() -> super.txn(this.rewrite.apply(request)));
		}

		@Override
		public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
			this.requestedSeconds = request.getTTL();
			return super.leaseGrant(this.leasesNeverExpire ? request.toBuilder().setTTL(3_600).build() : request)
				.thenApply(this.rewriteGrant);
		}

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			this.requests.add(requireNonNull(method.getBareMethodName()));
			if (request instanceof LeaseTimeToLiveRequest) {
				this.polls.incrementAndGet();
			}
			return super.call(method, request, send);
		}

	}

}
