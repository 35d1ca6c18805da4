package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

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

	private final KvClient client = KvClient.builder(this.server.store())
		.namespace("shop/")
		.requestTimeout(Duration.ofMinutes(1))
		.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
		.build();

	private SessionStore store = store(Duration.ofMinutes(30));

	@AfterEach
	void storeWasNeverFull() {
		this.client.close();
		assertThat(this.server.controls().hasAlarm(AlarmType.NOSPACE)).isFalse();
	}

	@Test
	void sessionsWithoutASecondRequestGoFirstAndLoginsNever() {
		String user = logIn(visit(SMALL));
		String returned = request(visit(SMALL));
		String once = visit(SMALL);

		flood(SMALL, this::visit);
		assertThat(existing(user, returned, once)).containsExactly(user, returned);

		flood(SMALL, (bytes) -> request(visit(bytes)));
		String late = logIn(request(visit(SMALL)));
		assertThat(existing(user, returned, late)).containsExactly(user, late);
		assertThat(this.store.budget().refusalCount()).isZero();
	}

	@Test
	void loginPageOutlastsAFloodOfLargeSessions() {
		String form = visit(100);
		flood(LARGE, this::visit);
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

	@Test
	void loginsEndAtTheBudgetAndLeaveRoomForTheApplication() {
		List<String> users = new ArrayList<>();
		assertThatExceptionOfType(OverBudgetException.class)
			.isThrownBy(() -> flood(LARGE, (bytes) -> users.add(logIn(visit(bytes)))))
			.withMessageContainingAll("sessions/a/", "'kv.server.store.quota'");
		assertThat(users.size() * LARGE).isGreaterThan(QUOTA_BYTES / 3);
		assertThat(existing(users.toArray(String[]::new))).isEqualTo(users);
		this.client.put("values/a", ByteString.copyFrom(new byte[QUOTA_BYTES / 4]));

		change(users.get(0), (session) -> session.setAttribute("filler", new byte[10]));
		change(users.get(1), (session) -> session.removeAttribute(SessionContract.PRINCIPAL));
		assertThat(repository().findByPrincipalName("ann")).hasSize(users.size() - 1);
	}

	/** Each visitor gets another lease, as with many instances. */
	@Test
	void visitorsGetTheRoomThatLoginsLeave() {
		Budget budget = this.store.budget();
		for (int user = 0; user < 16; user++) {
			KvSession session = created(LARGE);
			session.setAttribute(SessionContract.PRINCIPAL, "ann");
			repository().save(session);
		}
		await("a round without an eviction")
			.until(() -> budget.figures() != null && requireNonNull(budget.figures()).usedBytes() > 16 * LARGE);
		List<String> visitors = new ArrayList<>();
		for (int minutes = 10; minutes < 50; minutes++) {
			this.store = store(Duration.ofMinutes(minutes));
			visitors.add(visit(1_000));
		}
		assertThat(existing(visitors.toArray(String[]::new))).isEqualTo(visitors);
	}

	/** Each step waits for the timer of the budget. */
	@Test
	@Tag("integration")
	void idleSessionsGiveWayToTheApplication() {
		flood(LARGE, this::visit);
		for (int part = 1; part <= 3; part++) {
			this.client.put("values/" + part, ByteString.copyFrom(new byte[QUOTA_BYTES / 4]));
			int left = QUOTA_BYTES - part * QUOTA_BYTES / 4;
			await("an eviction").until(() -> this.client.getAll("sessions/a/data/").size() * LARGE < 0.6 * left);
		}
	}

	private SessionStore store(Duration timeout) {
		return new SessionStore(this.client, new SessionSettings("sessions/a/", timeout, SaveMode.ON_SET_ATTRIBUTE,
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
