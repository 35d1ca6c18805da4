package dev.kvserver.spring.session;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

		@ParameterizedTest
		@ValueSource(ints = { 4_096, 40_960 })
		void clicksOnlyCopyTheSessionOncePerTimeout(int bytes, KvServer running) {
			SessionStore store = store(this.server.client(), Duration.ofMinutes(30));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			String id = create(sessions, true, bytes);
			List<Double> logged = new ArrayList<>();
			for (int minute = 0; minute < 65; minute++) {
				this.server.kv().advance(Duration.ofMinutes(1));
				double before = logBytes(running);
				request(sessions, id, SessionAccessTests::changeNothing);
				logged.add(logBytes(running) - before);
			}
			assertThat(logged).filteredOn((click) -> click > bytes).hasSize(2);
			assertThat(requireNonNull(this.server.client().get(store.keys().data(id))).version()).isEqualTo(3);
		}

		private double logBytes(KvServer running) {
			return requireNonNull(ServerInternals.of(running).metric("etcd_disk_wal_write_bytes_total")).samples()
				.get(0)
				.value();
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
		void sessionEndsNeverEarlyAndAtMostASixtiethOfItsTimeoutLate(boolean login) {
			SplittableRandom random = new SplittableRandom(login ? 1 : 2);
			for (int round = 0; round < 15; round++) {
				live(random, TIMEOUTS.get(round % TIMEOUTS.size()), login);
			}
		}

		@ParameterizedTest
		@ValueSource(ints = { 30, 1_800 })
		void slowRequestKeepsAnAccessThatWasNotStored(int timeoutSeconds) {
			KvSessionRepository sessions = repository(this.server.client());
			String id = create(sessions, true, 10);
			this.server.kv().advance(Duration.ofSeconds(1));
			request(sessions, id, SessionAccessTests::changeNothing);
			request(sessions, id, (slow) -> {
				this.server.kv().advance(Duration.ofSeconds(20));
				long before = this.server.kv().revision();
				request(repository(this.server.client()), id, SessionAccessTests::changeNothing);
				assertThat(this.server.kv().revision()).isEqualTo(before);
				slow.setMaxInactiveInterval(Duration.ofSeconds(timeoutSeconds));
			});
			this.server.kv().advance(Duration.ofSeconds(timeoutSeconds).minusMillis(1));
			assertThat(sessions.findById(id)).isNotNull();
		}

		@Test
		void overlappingRequestsStoreOneAccess() {
			KvSessionRepository sessions = repository(this.server.client());
			String id = create(sessions, true, 10);
			this.server.kv().advance(Duration.ofSeconds(1));
			long before = this.server.kv().revision();
			KvSession first = requireNonNull(sessions.findById(id));
			first.setLastAccessedTime(Instant.now());
			this.server.kv().advance(Duration.ofSeconds(5));
			request(sessions, id, (second) -> sessions.save(first));
			assertThat(this.server.kv().revision()).isEqualTo(before + 1);
		}

		@Test
		void requestReplacesTheTimeOfAWrongClock() {
			SessionStore store = store(this.server.client(), Duration.ofMinutes(30));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			String id = create(sessions, true, 10);
			request(sessions, id, (session) -> session.setLastAccessedTime(store.now().plus(Duration.ofDays(1))));
			request(sessions, id, SessionAccessTests::changeNothing);
			assertThat(requireNonNull(sessions.findById(id)).getLastAccessedTime()).isBeforeOrEqualTo(store.now());
			this.server.kv().advance(Duration.ofMinutes(30).plusSeconds(30));
			assertThat(sessions.findById(id)).isNull();
		}

		@Test
		void clickEncryptsTheSessionForANewSecret() {
			String old = "o".repeat(20) + "0123456789abcdefghijklmn";
			String fresh = "n".repeat(20) + "0123456789abcdefghijklmn";
			try (KvClient before = client(old); KvClient during = client(fresh, old); KvClient after = client(fresh)) {
				String id = create(repository(before), false, 10);
				request(repository(during), id, SessionAccessTests::changeNothing);
				assertThat(repository(after).findById(id)).isNotNull();
			}
		}

		private KvClient client(String... secrets) {
			return KvClient.builder(this.server.client().store()).secrets(() -> List.of(secrets)).build();
		}

		private static KvSessionRepository repository(KvClient client) {
			return new KvSessionRepository(store(client, Duration.ofMinutes(30)), FlushMode.ON_SAVE);
		}

		@Test
		void sessionThatWasUsedSinceTheSampleIsNotEvicted() {
			SessionStore store = store(this.server.client(), Duration.ofMinutes(30));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			String id = create(sessions, true, 10);
			this.server.kv().advance(Duration.ofSeconds(1));
			Budget.Shortage shortage = new Budget.Shortage(
					SpaceLimit.newBuilder().setHoldsValues(true).setRangeBytes(100).build(), 100, true);
			HeldCall deletion = this.server.kv().delay(KvMethod.TXN);
			CompletableFuture<Long> evicted = store.cleanup().evict(shortage);
			deletion.awaitArrival();
			request(sessions, id, SessionAccessTests::changeNothing);
			deletion.release();
			assertThat(evicted.join()).isZero();
			assertThat(store.cleanup().evict(shortage).join()).isOne();
			assertThat(this.server.client().getAll(store.keys().prefix())).isEmpty();
		}

		@Test
		void largeNewSessionIsFoundAmongSeveralPagesOfLogins() {
			SessionStore store = store(this.server.client(), Duration.ofMinutes(30));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			IntStream.range(0, 2_500).forEach((user) -> create(sessions, true, 10));
			SpaceLimit used = SpaceLimit.newBuilder().setHoldsValues(true).setRangeBytes(2_000_000).build();
			for (int round = 0; round < 8; round++) {
				String large = create(sessions, false, 500_000);
				assertThat(store.cleanup().evict(new Budget.Shortage(used, 2_000_000, true)).join()).isOne();
				assertThat(sessions.findById(large)).isNull();
			}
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
				assertThat(found.getLastAccessedTime()).isBetween(store.now().minus(lateness(timeout)), store.now());
				assertThat(endInEarlierRelease(store, id)).isBetween(store.now().plus(timeout),
						store.now().plus(timeout).plus(lateness(timeout)));
			}
			this.server.kv().advance(timeout.minusMillis(1));
			assertThat(sessions.findById(id)).isNotNull();
			assertThat(sessions.findByPrincipalName("ann")).hasSize(login ? 1 : 0);
			this.server.kv().advance(lateness(timeout).plusMillis(1));
			assertThat(sessions.findById(id)).isNull();
			assertThat(sessions.findByPrincipalName("ann")).isEmpty();
		}

		private static Duration lateness(Duration timeout) {
			return Duration.ofMillis(Math.clamp(timeout.toMillis() / 60, 1_000, 60_000));
		}

		/** Reads the access key by the rule of release 0.2.0. */
		private Instant endInEarlierRelease(SessionStore store, String id) {
			KvEntry entry = requireNonNull(
					store.encryption().decrypt(this.server.client().get(store.keys().access(id))));
			SessionAccess stored = requireNonNull(SessionAccess.decode(entry.key(), entry.value()));
			return stored.accessed().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1).plus(stored.timeout());
		}

	}

}
