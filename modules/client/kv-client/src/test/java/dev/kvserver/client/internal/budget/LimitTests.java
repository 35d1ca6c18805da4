package dev.kvserver.client.internal.budget;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.write.Write;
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
			"RATE_LIMITS, 50, 30", "RATE_LIMITS, 110, 30" })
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
	void higherLimitTakesMoreKeys() {
		try (KvClient low = builder().rateLimitBudgetBytes(MEGABYTE).build();
				KvClient high = builder().rateLimitBudgetBytes(2 * MEGABYTE).build()) {
			fillRateLimits(low);
			assertThat(this.client.getAll("limits/")).hasSizeBetween(20, 24);
			fillRateLimits(high);
			assertThat(this.client.getAll("limits/")).hasSizeBetween(40, 46);
		}
	}

	@Test
	void fullBudgetOfAnotherFeatureNeitherEvictsNorRefusesSessions() {
		Budget sessions = sessions();
		IntStream.range(0, 36).forEach((key) -> write(sessions, key, ITEM.length()));
		fillRateLimits(this.client);
		write(sessions, 40, ITEM.length());
		assertThat(this.client.getAll("sessions/")).hasSize(37);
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
	void writeDoesNotWaitForTheEndOfASlowEviction() {
		this.client.put("sessions/large", "x".repeat(MEGABYTE));
		try (KvClient impatient = builder().requestTimeout(Duration.ofSeconds(1)).build()) {
			Budgets own = ClientInternals.of(impatient).budgets();
			own.setLimit(BudgetKind.SESSIONS, MEGABYTE);
			Budget sessions = own.get(BudgetKind.SESSIONS, "sessions/");
			sessions.setEvictor((shortage) -> new CompletableFuture<>());
			await("a measurement").until(() -> sessions.figures() != null);

			CompletableFuture<?> write = submit(sessions, 1, 100);

			await("the end of the wait").until(write::isDone);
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

	private void fillRateLimits(KvClient instance) {
		Budget budget = ClientInternals.of(instance).budgets().get(BudgetKind.RATE_LIMITS, "limits/");
		int first = this.client.getAll("limits/").size();
		assertThatExceptionOfType(OverBudgetException.class)
			.isThrownBy(() -> IntStream.range(first, 1_000).forEach((key) -> write(budget, key, ITEM.length())))
			.withMessageContaining("raise 'kv.client.budgets.rate-limits'");
	}

	private Budget sessions() {
		Budget budget = this.budgets.get(BudgetKind.SESSIONS, "sessions/");
		budget.setEvictor((shortage) -> this.client.getAllAsync("sessions/")
			.thenCompose((all) -> this.client.deleteAllAsync(all.get(0).keyText())));
		return budget;
	}

	private void write(Budget budget, int key, int bytes) {
		Futures.await(submit(budget, key, bytes));
	}

	private CompletableFuture<?> submit(Budget budget, int key, int bytes) {
		RequestOp put = Requests.putOp(Keys.of(budget.prefix() + key), ByteString.copyFrom(new byte[bytes]), 0);
		return ClientInternals.of(this.client)
			.writer()
			.submit(Write.of(put).idempotent().within(budget, WriteCost.ofNewKey(bytes)));
	}

}
