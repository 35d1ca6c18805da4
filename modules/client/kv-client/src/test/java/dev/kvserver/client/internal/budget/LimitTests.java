package dev.kvserver.client.internal.budget;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The limits of features in a small store. */
class LimitTests {

	private static final int MEGABYTE = 1 << 20;

	private static final String ITEM = "x".repeat(50_000);

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.store(StoreOptions.builder().quotaBytes(4 * MEGABYTE).build())
		.earlyCompaction(true)
		.build());

	private final KvClient client = builder().build();

	private final Budgets budgets = ClientInternals.of(this.client).budgets();

	private KvClientBuilder builder() {
		return KvClient.builder(this.server.store()).requestTimeout(Duration.ofMinutes(1));
	}

	@AfterEach
	void close() {
		this.client.close();
		this.server.close();
	}

	@ParameterizedTest
	@CsvSource({ "SESSIONS, 0, 120", "SESSIONS, 50, 70", "SESSIONS, 110, 16", "SESSIONS, 200, 16", "CACHES, 0, 30",
			"RATE_LIMITS, 50, 30", "QUEUES, 110, 30" })
	void onlyTheDefaultOfSessionsFollowsOtherData(BudgetKind kind, long otherBytes, long limitBytes) {
		SpaceLimit store = SpaceGauge.quota(160).setOtherBytes(otherBytes).build();
		assertThat(this.budgets.limitBytes(kind, store)).isEqualTo(limitBytes);
		this.budgets.setLimit(kind, 100);
		assertThat(this.budgets.limitBytes(kind, store)).isEqualTo(100);
	}

	@Test
	void floodBesideApplicationDataIsEvicted() {
		IntStream.range(0, 30).forEach((key) -> this.client.put("values/" + key, ITEM));
		Budget sessions = sessions();
		IntStream.range(100, 200).forEach((key) -> write(sessions, key, ITEM.length()));
		assertThat(this.client.getAll("sessions/")).as("most of the 32 that fit").hasSizeBetween(25, 36);
	}

	@Test
	void onlyTheHolderOfAClaimAddsToFullQueues() throws Exception {
		KvQueues queues = new KvQueues(this.client, KvQueues.DEFAULT_PREFIX, Duration.ofDays(1));
		KvQueue<String> orders = queues.queue("orders", KvCodec.text());
		KvQueue<String> invoices = queues.queue("invoices", KvCodec.text());
		await("a measurement").until(() -> this.budgets.all().get(0).figures() != null);
		fill(orders);
		KvClaim<String> claim = orders.take();

		assertThatThrownBy(CompletableFuture.supplyAsync(() -> orders.add(ITEM), DaemonThreads.ASYNC)::join)
			.hasCauseInstanceOf(OverBudgetException.class);
		CompletableFuture.supplyAsync(() -> invoices.add(ITEM, Duration.ZERO, claim), DaemonThreads.ASYNC).join();
		fill(invoices);
		assertThat(invoices.size()).as("a quarter of the limit").isEqualTo(4);

		claim.acknowledge();
		assertThatExceptionOfType(OverBudgetException.class).isThrownBy(() -> invoices.add(ITEM));
		assertThatExceptionOfType(OverBudgetException.class).isThrownBy(() -> invoices.add(ITEM, Duration.ZERO, claim));
	}

	@Test
	void fullQueueDrainsIfItsWorkerAddsOnAnotherThread() throws Exception {
		this.budgets.setLimit(BudgetKind.QUEUES, 100_000);
		KvQueues queues = new KvQueues(this.client, KvQueues.DEFAULT_PREFIX, Duration.ofDays(1));
		KvQueue<String> orders = queues.queue("orders", KvCodec.text());
		KvQueue<String> invoices = queues.queue("invoices", KvCodec.text());
		await("a measurement").until(() -> this.budgets.all().get(0).figures() != null);
		IntStream.range(0, 100).forEach((item) -> invoices.add("waiting"));
		fill(orders, "x".repeat(2_000));
		fill(orders, "x");
		long imported = orders.size();
		for (long item = 0; item < imported; item++) {
			KvClaim<String> claim = orders.take();
			CompletableFuture.supplyAsync(() -> invoices.add("x"), DaemonThreads.ASYNC).join();
			claim.acknowledge();
		}
		assertThat(invoices.size()).isGreaterThan(100).isEqualTo(100 + imported);
	}

	@Test
	void burstOfManyInstancesLeavesRoomForWorkers() throws Exception {
		List<KvClient> instances = Stream.generate(() -> builder().build()).limit(10).toList();
		ExecutorService threads = Executors.newCachedThreadPool();
		try {
			List<Callable<Object>> producers = new ArrayList<>();
			for (KvClient instance : instances) {
				KvQueue<String> queue = queue(instance);
				Budget budget = ClientInternals.of(instance).budgets().all().get(0);
				await("a measurement").until(() -> budget.figures() != null);
				producers.addAll(Collections.nCopies(8, Executors.callable(() -> fill(queue, "x".repeat(4_000)))));
			}
			for (Future<?> producer : threads.invokeAll(producers)) {
				producer.get();
			}
			KvQueue<String> queue = queue(instances.get(0));
			queue.add("x", Duration.ZERO, queue.take());
		}
		finally {
			threads.shutdownNow();
			instances.forEach(KvClient::close);
		}
	}

	@Test
	void failureReasonsLeaveRoomForWorkers() throws Exception {
		this.budgets.setLimit(BudgetKind.QUEUES, 40_000);
		KvQueue<String> queue = new KvQueues(this.client, KvQueues.DEFAULT_PREFIX, Duration.ofDays(1)).queue("mails",
				KvCodec.text(), 1);
		await("a measurement").until(() -> this.budgets.all().get(0).figures() != null);
		assertThatExceptionOfType(OverBudgetException.class)
			.isThrownBy(() -> IntStream.range(0, 1_000).forEach((item) -> queue.add("x")));
		long failing = queue.size() - 1;
		for (long item = 0; item < failing; item++) {
			queue.take().fail(new IllegalStateException(ITEM));
		}

		assertThat(queue.statistics().failed()).isEqualTo(failing);
		assertThat(this.client.getAll("queues/mails/reasons/")).hasSizeBetween(1, 15);
		queue.add("x", Duration.ZERO, queue.take());
	}

	@Test
	void fullQueueRefusesOnlyNewItems() throws Exception {
		KvQueue<String> queue = queue(this.client);
		fill(queue);
		assertThat(queue.size()).isBetween(11L, 13L);
		queue.take().close();
		await("the retry").until(() -> queue.delayed().list().count() == 1);
		while (queue.size() > 8) {
			assertThat(queue.take().acknowledge()).isTrue();
		}
		queue.add(ITEM);
	}

	@Test
	void higherLimitTakesMoreItems() {
		try (KvClient low = builder().queueBudgetBytes(MEGABYTE).build();
				KvClient high = builder().queueBudgetBytes(2 * MEGABYTE).build()) {
			fill(queue(low));
			assertThat(queue(low).size()).isBetween(15L, 18L);
			fill(queue(high));
			assertThat(queue(high).size()).isBetween(30L, 35L);
		}
	}

	@Test
	void backlogNeitherEvictsNorRefusesSessions() {
		Budget sessions = sessions();
		IntStream.range(0, 40).forEach((key) -> write(sessions, key, ITEM.length()));
		fill(queue(this.client));
		write(sessions, 40, ITEM.length());
		assertThat(this.client.getAll("sessions/")).hasSize(41);
	}

	@Test
	void largeWriteWaitsForRoomUnlessItTakesHalfOfTheLimit() {
		this.budgets.setLimit(BudgetKind.SESSIONS, MEGABYTE);
		Budget sessions = sessions();
		IntStream.range(10, 26).forEach((key) -> write(sessions, key, ITEM.length()));
		assertThatExceptionOfType(OverBudgetException.class).isThrownBy(() -> write(sessions, 30, 600_000));
		assertThat(sessions.evictionCount()).isZero();
		write(sessions, 30, 450_000);
		assertThat(sessions.evictionCount()).isBetween(3L, 8L);
	}

	@Test
	void writeGoesAheadIfTheEvictionCannotKeepUp() {
		this.client.put("sessions/large", "x".repeat(MEGABYTE));
		try (KvClient impatient = builder().requestTimeout(Duration.ofSeconds(1)).build()) {
			Budgets own = ClientInternals.of(impatient).budgets();
			own.setLimit(BudgetKind.SESSIONS, MEGABYTE);
			Budget sessions = own.get(BudgetKind.SESSIONS, "sessions/");
			// As if other instances took all the room that it makes.
			sessions.setEvictor((shortage) -> CompletableFuture.completedFuture(1L));
			await("a measurement").until(() -> sessions.figures() != null);

			write(sessions, 1, 100);

			assertThat(this.client.getAll("sessions/")).hasSize(2);
		}
	}

	@Test
	void applicationDataCausesNoEvictionUnderAnExplicitLimit() {
		this.budgets.setLimit(BudgetKind.SESSIONS, 3 * MEGABYTE);
		Budget sessions = sessions();
		write(sessions, 0, MEGABYTE);
		IntStream.range(0, 55).forEach((key) -> this.client.put("values/" + key, ITEM));
		await("a measurement").until(() -> !sessions.hasRoom());
		assertThatExceptionOfType(OverBudgetException.class).isThrownBy(() -> write(sessions, 1, 100))
			.withMessageContaining("Delete keys");
		this.client.deleteAll("values/");
		write(sessions, 1, 100);
		assertThat(sessions.evictionCount()).isZero();
	}

	@Test
	void writeGetsALeaseIfAllIdsOfManySecondsAreTaken() {
		Instant end = Instant.now().plusSeconds(600).truncatedTo(ChronoUnit.SECONDS);
		for (int id = 0; id < 8 * DeadlineLeases.NUMBERS; id++) {
			long taken = DeadlineLeases.id(end.plusSeconds(id / DeadlineLeases.NUMBERS), id % DeadlineLeases.NUMBERS);
			this.client.store().leaseGrant(LeaseGrantRequest.newBuilder().setID(taken).setTTL(600).build()).join();
		}
		ClientInternals.of(this.client)
			.writer()
			.execute(Write
				.expiring(end,
						(id) -> TxnRequest.newBuilder()
							.addSuccess(Requests.putOp(Keys.of("a"), ByteString.EMPTY, id))
							.build())
				.idempotent());
		long lease = requireNonNull(this.client.get("a")).lease();
		assertThat(DeadlineLeases.deadline(lease)).isBetween(end.plusSeconds(8), end.plusSeconds(16));
	}

	private static KvQueue<String> queue(KvClient client) {
		return new KvQueues(client).queue("mails", KvCodec.text());
	}

	private static void fill(KvQueue<String> queue) {
		fill(queue, ITEM);
	}

	private static void fill(KvQueue<String> queue, String value) {
		assertThatExceptionOfType(OverBudgetException.class)
			.isThrownBy(() -> IntStream.range(0, 1_000).forEach((item) -> queue.add(value)))
			.withMessageContaining("raise 'kv.client.budgets.queues'");
	}

	private Budget sessions() {
		Budget budget = this.budgets.get(BudgetKind.SESSIONS, "sessions/");
		budget.setEvictor((shortage) -> this.client.getAllAsync("sessions/")
			.thenCompose((all) -> this.client.deleteAllAsync(all.get(0).keyText())));
		return budget;
	}

	private void write(Budget budget, int key, int bytes) {
		RequestOp put = Requests.putOp(Keys.of("sessions/" + key), ByteString.copyFrom(new byte[bytes]), 0);
		Futures.await(budget.write(WriteCost.ofNewKey(bytes),
				() -> this.client.txnAsync(TxnRequest.newBuilder().addSuccess(put).build())));
	}

}
