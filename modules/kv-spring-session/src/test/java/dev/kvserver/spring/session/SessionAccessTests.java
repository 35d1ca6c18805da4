package dev.kvserver.spring.session;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.TestKvExtension;

import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** What requests that only prolong their session cost, and when the session ends. */
@Tag("integration")
class SessionAccessTests {

	@TempDir
	static Path directory;

	private static SessionStore store(KvClient client, Duration timeout) {
		return new SessionStore(client,
				new SessionSettings("sessions/order-service/", timeout, SaveMode.ON_SET_ATTRIBUTE,
						new KvSerialization(null), UuidSessionIdGenerator.getInstance(), new PrincipalIndex(), false));
	}

	private static String create(KvSessionRepository sessions, boolean login, int bytes) {
		KvSession session = sessions.createSession();
		session.setAttribute(login ? SessionContract.PRINCIPAL : "name", "ann");
		session.setAttribute("cart", new byte[bytes]);
		sessions.save(session);
		return session.getId();
	}

	private static void changeNothing(KvSession session) {
	}

	/** Does what Spring's filter does. */
	private static void request(KvSessionRepository sessions, String id, Consumer<KvSession> change) {
		KvSession session = requireNonNull(sessions.findById(id), "the session");
		session.setLastAccessedTime(Instant.now());
		change.accept(session);
		sessions.save(session);
	}

	@Nested
	class Cost {

		@RegisterExtension
		final TestKvExtension server = TestKvExtension.builder()
			.transport(Transport.IN_PROCESS)
			.options((options) -> options.sync(SyncPolicy.NEVER)
				.dataDirectory(directory.resolve(UUID.randomUUID().toString())))
			.build();

		/**
		 * No two requests share a sector of the log here. It also has the grants,
		 * checkpoints and ends of the leases.
		 */
		@ParameterizedTest
		@CsvSource({ "5, true", "30, true", "30, false", "480, true" })
		void clickEachMinuteLogsLessThanAFifthOfTheSession(int timeoutMinutes, boolean login, KvServer running) {
			KvSessionRepository sessions = new KvSessionRepository(
					store(this.server.client(), Duration.ofMinutes(timeoutMinutes)), FlushMode.ON_SAVE);
			List<String> users = Stream.generate(() -> create(sessions, login, 4_096)).limit(20).toList();
			users.forEach((id) -> request(sessions, id, SessionAccessTests::changeNothing));
			double start = logBytes(running);
			int minutes = 30;
			for (int minute = 0; minute < minutes; minute++) {
				this.server.kv().advance(Duration.ofMinutes(1));
				users.forEach((id) -> request(sessions, id, SessionAccessTests::changeNothing));
			}
			double end = logBytes(running);
			request(sessions, users.get(0), (session) -> session.setAttribute("page", 1));
			double click = (end - start) / (minutes * users.size());
			double rewrite = logBytes(running) - end;
			assertThat(rewrite).isBetween(4_000.0, 5_200.0);
			assertThat(click).isPositive().isLessThan(rewrite / 5);
		}

		private double logBytes(KvServer running) {
			return requireNonNull(running.metric("etcd_disk_wal_write_bytes_total")).samples().get(0).value();
		}

	}

	@Nested
	class End {

		private static final List<Duration> TIMEOUTS = List.of(Duration.ofMillis(20_500), Duration.ofMinutes(5),
				Duration.ofMinutes(30), Duration.ofHours(8), Duration.ofDays(30));

		@RegisterExtension
		final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void sessionEndsNeverEarlyAndAtMostAFiftiethLate(boolean login) {
			SplittableRandom random = new SplittableRandom(login ? 1 : 2);
			for (int round = 0; round < 15; round++) {
				live(random, TIMEOUTS.get(round % TIMEOUTS.size()), login);
			}
		}

		/** If the ids of its second are taken, a lease ends a second later. */
		@Test
		void leaseThatEndsLaterThanAskedForDoesNotEndASession() {
			SessionStore store = store(this.server.client(), Duration.ofMinutes(1));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			String id = create(sessions, true, 10);
			for (int click = 0; click < 29; click++) {
				this.server.kv().advance(Duration.ofSeconds(30));
				request(sessions, id, SessionAccessTests::changeNothing);
			}
			this.server.kv().advance(Duration.ofSeconds(30).minusMillis(1));
			Instant end = store.now().plusSeconds(61).minusMillis(1);
			IntStream.range(0, DeadlineLeases.NUMBERS / 2)
				.mapToObj((number) -> LeaseGrantRequest.newBuilder().setID(DeadlineLeases.id(end, number)).setTTL(60))
				.map((grant) -> store.client().store().leaseGrant(grant.build()))
				.toList()
				.forEach(CompletableFuture::join);
			request(sessions, id, SessionAccessTests::changeNothing);
			assertThat(DeadlineLeases.deadline(lease(store, id))).isAfter(end);
			this.server.kv().advance(Duration.ofMinutes(1).minusMillis(1));
			assertThat(sessions.findById(id)).isNotNull();
		}

		/** Ids are random, and so many leases are almost certain to repeat one. */
		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void leaseWithTheIdOfARevokedOneGetsItsKey(boolean login) {
			SessionStore store = store(this.server.client(), Duration.ofMinutes(30));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			List<String> visitors = Stream.generate(() -> create(sessions, login, 10)).limit(100).toList();
			visitors.forEach((id) -> request(sessions, id, SessionAccessTests::changeNothing));
			this.server.kv().advance(Duration.ofMinutes(1));
			for (String id : visitors) {
				request(sessions, id, SessionAccessTests::changeNothing);
				long lease = lease(store, id);
				assertThat(this.server.client().getAll(store.keys().leasePrefix())).extracting(KvEntry::lease)
					.contains(lease);
				store.client().revokeAsync(lease).join();
			}
		}

		private static long lease(SessionStore store, String id) {
			return requireNonNull(store.find(id).join()).lease();
		}

		private void live(SplittableRandom random, Duration firstTimeout, boolean login) {
			SessionStore store = store(this.server.client(), firstTimeout);
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			String id = create(sessions, login, 10);
			Duration timeout = firstTimeout;
			for (int left = 1 + random.nextInt(25); left > 0; left--) {
				long longest = timeout.toMillis() - 1;
				long pause = switch (random.nextInt(6)) {
					case 0 -> longest;
					case 1 -> random.nextLong(longest);
					case 2, 3 -> random.nextLong(longest / 50);
					default -> random.nextLong(Math.min(longest, 300_000));
				};
				this.server.kv().advance(Duration.ofMillis(pause));
				Duration next = TIMEOUTS.get(random.nextInt(TIMEOUTS.size()));
				request(sessions, id, switch (random.nextInt(12)) {
					case 0 -> (session) -> session.setAttribute("page", pause);
					case 1 -> (session) -> session.setMaxInactiveInterval(next);
					default -> SessionAccessTests::changeNothing;
				});
				KvSession found = requireNonNull(sessions.findById(id));
				timeout = found.getMaxInactiveInterval();
				Duration lag = Collections.min(List.of(lateness(timeout), Duration.ofMinutes(15)));
				assertThat(found.getLastAccessedTime()).isBetween(store.now().minus(lag), store.now());
			}
			this.server.kv().advance(timeout.minusMillis(1));
			assertThat(sessions.findById(id)).isNotNull();
			assertThat(sessions.findByPrincipalName("ann")).hasSize(login ? 1 : 0);
			this.server.kv().advance(lateness(timeout).plusMillis(1));
			assertThat(sessions.findById(id)).isNull();
			assertThat(sessions.findByPrincipalName("ann")).isEmpty();
		}

		private static Duration lateness(Duration timeout) {
			return Collections.max(List.of(timeout.dividedBy(50), Duration.ofSeconds(1)));
		}

	}

}
