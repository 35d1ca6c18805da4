package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Visitors create several times as many sessions as a small store can hold. */
class SessionBudgetTests {

	private static final int QUOTA_BYTES = 1_000_000;

	private static final int SMALL = 6_000;

	private static final int LARGE = 30_000;

	@AutoClose
	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build())
		.earlyCompaction(true)
		.build());

	private final KvClient client = application("shop/");

	private SessionStore store = store(Duration.ofMinutes(30));

	@BeforeEach
	void setLimit() {
		ClientInternals.of(this.client).budgets().setLimit(BudgetKind.SESSIONS, QUOTA_BYTES / 2);
	}

	@AfterEach
	void storeWasNeverFull() {
		this.client.close();
		assertThat(ServerInternals.of(this.server).controls().hasAlarm(AlarmType.NOSPACE)).isFalse();
	}

	@Test
	void sessionsWithoutASecondRequestGoFirstAndLoginsLast() {
		String user = logIn(visit(SMALL));
		String returned = request(visit(SMALL));
		String once = visit(SMALL);

		flood(SMALL, this::visit);
		assertThat(existing(user, returned, once)).containsExactly(user, returned);

		flood(SMALL, (bytes) -> request(visit(bytes)));
		String late = logIn(request(visit(SMALL)));
		assertThat(existing(user, returned, late)).containsExactly(user, late);
		assertThat(this.store.cleanup().evictedLogins()).isZero();
		assertThat(this.store.budget().refusalCount()).isZero();
	}

	@Test
	void floodOfAnotherApplicationEvictsNoLogin() {
		try (KvClient shop = application("orders/"); KvClient blog = application("blog/")) {
			SessionStore users = store(shop, Duration.ofMinutes(30));
			this.store = users;
			String[] logins = Stream.generate(() -> logIn(visit(SMALL)))
				.limit(QUOTA_BYTES / 2 / SMALL)
				.toArray(String[]::new);
			this.store = store(blog, Duration.ofMinutes(30));
			flood(SMALL, this::visit);
			this.store = users;
			await("the lower limit").until(users.budget()::figures,
					(figures) -> figures != null && figures.usedBytes() > 0.9 * figures.limitBytes());
			await("all logins").during(Duration.ofSeconds(1)).until(() -> existing(logins).size() == logins.length);
		}
	}

	@Test
	void loginPageOutlastsAFloodOfSessionsWithASecondRequest() {
		String form = visit(100);
		flood(SMALL, (bytes) -> request(visit(bytes)));
		assertThat(existing(logIn(form))).hasSize(1);
	}

	@Test
	void sessionsThatGrowLaterAreEvictedToo() {
		List<String> small = Stream.generate(() -> request(visit(10))).limit(2 * QUOTA_BYTES / LARGE).toList();
		for (String id : small) {
			change(id, (session) -> session.setAttribute("filler", new byte[LARGE]));
		}
		assertThat(this.store.budget().refusalCount()).isZero();
	}

	@Test
	void sessionsWithoutATimeoutAreEvictedToo() {
		this.store = store(Duration.ofSeconds(-1));
		String first = visit(LARGE);
		flood(LARGE, this::visit);
		assertThat(existing(first)).isEmpty();
	}

	@Test
	void logoutMakesASessionEvictable() {
		String left = logIn(visit(LARGE));
		change(left, (session) -> session.removeAttribute(SessionContract.PRINCIPAL));
		flood(LARGE, (bytes) -> request(visit(bytes)));
		assertThat(existing(left)).isEmpty();
	}

	@Test
	void burstWaitsForTheEviction() {
		await("a measurement").until(() -> this.store.budget().figures() != null);
		List<CompletableFuture<?>> saves = new ArrayList<>();
		for (int bytes = 0; bytes < 3 * QUOTA_BYTES; bytes += LARGE) {
			saves.add(created(LARGE).save());
		}
		saves.forEach(CompletableFuture::join);
	}

	/** If each request had to wait for its own timeout, the last would take minutes. */
	@Test
	void loginsInANearlyFullStoreAreRefusedWhileTheEvictionGoesOn() {
		String id = visit(100);
		this.client.put("data", ByteString.copyFrom(new byte[QUOTA_BYTES * 92 / 100]));
		try (KvClient impatient = application("shop/", Duration.ofSeconds(2))) {
			ClientInternals.of(impatient).budgets().setLimit(BudgetKind.SESSIONS, 1);
			this.store = store(impatient, Duration.ofMinutes(30));
			// As if there were always more sessions to evict.
			this.store.budget().setEvictor((shortage) -> CompletableFuture.completedFuture(1L));
			await("a measurement").until(() -> !this.store.budget().hasRoom());
			List<CompletableFuture<?>> saves = new ArrayList<>(List.of(created(100).save()));
			for (int request = 0; request < 100; request++) {
				KvSession session = requireNonNull(repository().findById(id));
				session.setAttribute(SessionContract.PRINCIPAL, "ann");
				saves.add(session.save());
			}

			await("the end of all requests").until(() -> saves.stream().allMatch(CompletableFuture::isDone));

			saves.forEach((save) -> assertThatThrownBy(save::join).hasCauseInstanceOf(OverBudgetException.class));
		}
	}

	@Test
	void leastRecentlyUsedLoginsMakeRoomAndDoNotReturn() {
		String active = logIn(visit(SMALL));
		KvSession idle = requireNonNull(repository().findById(logIn(visit(SMALL))));
		flood(LARGE, (bytes) -> {
			logIn(visit(bytes));
			change(active, (session) -> session.setAttribute("page", UUID.randomUUID()));
		});
		idle.setAttribute("late", 1);
		repository().save(idle);
		String form = visit(100);
		assertThat(existing(active, idle.getId(), form)).containsExactly(active, form);
		assertThat(this.store.cleanup().evictedLogins()).isPositive();
		assertThat(this.store.budget().refusalCount()).isZero();
	}

	@Test
	void visitorWhoWasRedirectedToTheFormOutlastsOldLogins() {
		String form = request(visit(100));

		flood(SMALL, (bytes) -> logIn(visit(bytes)));

		assertThat(existing(logIn(form))).hasSize(1);
		assertThat(this.store.cleanup().evictedLogins()).isPositive();
	}

	@Test
	void unreadableSessionsGoFirst() {
		String user = logIn(visit(SMALL));
		for (int id = 0; id < 16; id++) {
			this.client.put(this.store.keys().access("lost" + id), "forged");
			this.client.put(this.store.keys().data("lost" + id), ByteString.copyFrom(new byte[LARGE]));
		}
		flood(LARGE, this::visit);
		assertThat(this.client.get(this.store.keys().data("lost0"))).isNull();
		assertThat(existing(user)).hasSize(1);
	}

	@Test
	void dataWithoutAccessKeysDoesNotBlockTheEviction() {
		for (int id = 0; id < 17; id++) {
			this.client.put(this.store.keys().data("lost" + id), ByteString.copyFrom(new byte[LARGE]));
		}
		flood(LARGE, this::visit);
		assertThat(this.client.get(this.store.keys().data("lost0"))).isNull();
	}

	private KvClient application(String namespace) {
		return application(namespace, Duration.ofMinutes(1));
	}

	private KvClient application(String namespace, Duration requestTimeout) {
		return KvClient.builder(this.server.store())
			.namespace(namespace)
			.requestTimeout(requestTimeout)
			.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
			.build();
	}

	private SessionStore store(Duration timeout) {
		return store(this.client, timeout);
	}

	private static SessionStore store(KvClient client, Duration timeout) {
		return new SessionStore(client, new SessionSettings("sessions/a/", timeout, SaveMode.ON_SET_ATTRIBUTE,
				new KvSerialization(null), UuidSessionIdGenerator.getInstance(), new PrincipalIndex(), false));
	}

	private KvSessionRepository repository() {
		return new KvSessionRepository(this.store, FlushMode.ON_SAVE);
	}

	private static void flood(int bytes, IntConsumer visitor) {
		for (int written = 0; written < 1.2 * QUOTA_BYTES; written += bytes) {
			visitor.accept(bytes);
		}
	}

	private KvSession created(int bytes) {
		KvSession session = repository().createSession();
		session.setLastAccessedTime(Instant.now());
		session.setAttribute("filler", new byte[bytes]);
		return session;
	}

	private String visit(int bytes) {
		KvSession session = created(bytes);
		repository().save(session);
		return session.getId();
	}

	private String request(String id) {
		return change(id, (session) -> {
		});
	}

	private String logIn(String id) {
		return change(id, (session) -> {
			session.changeSessionId();
			session.setAttribute(SessionContract.PRINCIPAL, "ann");
		});
	}

	/** Does what Spring's filter does. A visitor whose session is gone gets none. */
	private String change(String id, Consumer<KvSession> change) {
		KvSession session = repository().findById(id);
		if (session == null) {
			return id;
		}
		session.setLastAccessedTime(Instant.now());
		change.accept(session);
		repository().save(session);
		return session.getId();
	}

	private List<String> existing(String... ids) {
		return Stream.of(ids).filter((id) -> repository().findById(id) != null).toList();
	}

}
