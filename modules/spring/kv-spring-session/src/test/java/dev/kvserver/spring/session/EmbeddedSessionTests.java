package dev.kvserver.spring.session;

import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import dev.kvserver.spring.boot.test.TestKvExtension;
import dev.kvserver.testing.KeyLayoutPage;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.FlushMode;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionExpiredEvent;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Runs the contract on an embedded server, and tests what needs its clock or faults. */
class EmbeddedSessionTests extends KvSessionContract {

	/** When the lease of a session with the default timeout has certainly ended. */
	private static final Duration LATEST = TIMEOUT.multipliedBy(2).plus(TIMEOUT.dividedBy(60)).plusSeconds(2);

	@RegisterExtension
	final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	@Override
	KvClient client() {
		return this.server.client();
	}

	@Override
	void advance(Duration time) {
		this.server.kv().advance(time);
	}

	@Test
	void keysAreThoseOfTheKeyLayoutPage() throws Exception {
		Set<String> written = ConcurrentHashMap.newKeySet();
		client()
			.watch(KvWatchRequest.prefix(""),
					(events) -> written.addAll(events.stream().map(KvEvent::keyText).toList()))
			.started()
			.get();
		saved(Map.of());
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		session.changeSessionId();
		this.sessions.save(session);
		await().until(() -> written.stream().anyMatch((key) -> key.contains("/former/")));
		KeyLayoutPage.assertDescribes("Sessions", written);
	}

	@Test
	void eachAccessGivesTheFullTimeout(KvServer running) {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		for (int seconds : new int[] { 1, 7, 31, 33, 61 }) {
			advance(Duration.ofSeconds(seconds));
			request(session);
			advance(TIMEOUT.minusMillis(1));
			request(session);
		}
		assertThat(this.other.findByPrincipalName("ann")).hasSize(1);
		advance(LATEST);
		assertThat(keys()).isEmpty();
		assertThat(ServerInternals.of(running).controls().leases()).isEmpty();
	}

	@Test
	void requestsThatChangeNothingWriteOnceInASixtiethOfTheTimeout() {
		KvSession session = saved(Map.of("a", 1, PRINCIPAL, "ann"));
		long before = this.server.kv().revision();
		for (int request = 0; request < 30; request++) {
			advance(Duration.ofSeconds(5));
			request(session);
		}
		assertThat(this.server.kv().revision()).isEqualTo(before + 5);
		assertThat(entry(session).version()).isOne();
	}

	@Test
	void secondRequestWithoutALoginIsStoredOnce() {
		KvSession session = saved(Map.of("a", 1));
		for (int request = 0; request < 5; request++) {
			request(session);
		}
		assertThat(requireNonNull(client().get(store().keys().access(session.getId()))).version()).isEqualTo(2);
	}

	@Test
	void accessOfASessionWithoutTimeoutIsStored() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		session.setMaxInactiveInterval(Duration.ofSeconds(-1));
		this.sessions.save(session);
		advance(Duration.ofDays(1000));
		request(session);
		assertThat(find(session).getLastAccessedTime())
			.isEqualTo(ClientInternals.of(client()).scheduler().timer().now());
		assertThat(this.other.findByPrincipalName("ann")).hasSize(1);
		this.sessions.deleteById(session.getId());
		assertThat(keys()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(longs = { 10, 86_400, Integer.MAX_VALUE })
	void changedTimeoutMovesAllKeys(long seconds) {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		session.setMaxInactiveInterval(Duration.ofSeconds(seconds));
		this.sessions.save(session);
		advance(Duration.ofSeconds(seconds - 1));
		assertThat(this.other.findByPrincipalName("ann")).hasSize(1);
		advance(Duration.ofSeconds(3 + seconds));
		assertThat(keys()).isEmpty();
	}

	@Test
	void timeoutThatIsShortenedOutsideOfARequestCoversTheLastAccess() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		session.setMaxInactiveInterval(Duration.ofHours(8));
		this.sessions.save(session);
		for (int minute = 0; minute < 10; minute++) {
			advance(Duration.ofMinutes(1));
			request(session);
			KvSession found = find(session);
			found.setMaxInactiveInterval(Duration.ofSeconds(30));
			this.other.save(found);
			advance(Duration.ofSeconds(29));
			found = find(session);
			found.setMaxInactiveInterval(Duration.ofHours(8));
			this.other.save(found);
		}
	}

	@Test
	void removingTheLeaseDoesNotProlongASession() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		client().getAll(store().keys().prefix()).forEach((entry) -> client().put(entry.keyText(), entry.value()));
		advance(TIMEOUT.plusSeconds(1));
		assertThat(this.other.findById(session.getId())).isNull();
		assertThat(keys()).isEmpty();
	}

	@Test
	void sessionDoesNotExpireDuringARequest() {
		KvSession session = saved(Map.of());
		advance(TIMEOUT.minusSeconds(2));
		KvSession slow = find(session);
		slow.setLastAccessedTime(Instant.now());
		await("the access").until(() -> find(session).getLastAccessedTime().equals(slow.getLastAccessedTime()));
		advance(Duration.ofMinutes(10));
		assertThat(store().cleanup().sweep().join()).isZero();
		slow.setAttribute("a", 1);
		this.other.save(slow);
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1));
	}

	@Test
	void slowRequestNeitherShortensTheSessionNorLosesItsChange() {
		KvSession slow = saved(Map.of());
		advance(Duration.ofMinutes(20));
		request(slow);
		advance(Duration.ofMinutes(20));
		slow.setAttribute("a", 1);
		this.sessions.save(slow);
		advance(Duration.ofMinutes(9));
		assertThat(attributes(find(slow))).isEqualTo(Map.of("a", 1));
	}

	@Test
	void expiredSessionIsDeletedWithoutARequest() throws Exception {
		SessionLifecycle lifecycle = new SessionLifecycle(store(), (event) -> {
		});
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		next(SessionCreatedEvent.class, session);
		advance(TIMEOUT);
		lifecycle.start();
		closeLater(lifecycle::stop);
		advance(Duration.ofMinutes(1));
		next(SessionExpiredEvent.class, session);
		assertThat(keys()).isEmpty();
	}

	@Test
	void sweepGetsPastAPageOfForgedKeys() {
		SessionStore store = store();
		outlive(saved(Map.of()));
		IntStream.range(0, 1_001).forEach((key) -> client().put(store.keys().accessPrefix() + "!" + key, ""));
		assertThat(store.cleanup().sweep().join()).isOne();
	}

	@Test
	void forgedIndexKeysDoNotMultiplyASession() {
		SessionStore store = store();
		String index = store.keys().indexPrefix(SessionKeys.indexHash(PRINCIPAL, "ann"));
		client().put(index + "copy/" + SessionKeys.hash(saved(Map.of(PRINCIPAL, "ann")).getId()), "");
		client().put(index + SessionKeys.hash(saved(Map.of(PRINCIPAL, "bob")).getId()), "");
		assertThat(store.findByIndex(PRINCIPAL, "ann").join()).hasSize(1);
	}

	@Test
	void overdueSessionIsNeitherFoundNorRevived() {
		KvSession late = saved(Map.of());
		outlive(late);
		late.setLastAccessedTime(Instant.now());
		late.setAttribute("a", 1);
		this.sessions.save(late);
		assertThat(this.other.findById(late.getId())).isNull();
		assertThat(keys()).isEmpty();
	}

	@Test
	void writeOnItsWayDoesNotReviveAnOverdueSession() {
		KvSession late = saved(Map.of());
		advance(TIMEOUT.minusSeconds(1));
		renewLease(late);
		saved(Map.of());
		HeldCall held = this.server.kv().delay(KvMethod.TXN);
		late.setLastAccessedTime(Instant.now());
		CompletableFuture<?> save = late.save();
		held.awaitArrival();
		advance(Duration.ofMinutes(1));
		assertThat(this.other.findById(late.getId())).isNull();
		held.release();
		save.join();
		assertThat(this.other.findById(late.getId())).isNull();
	}

	@Test
	void sessionsAndValuesThatEndTogetherShareALease(KvServer running) {
		for (int i = 0; i < 100; i++) {
			saved(Map.of(PRINCIPAL, "ann"));
		}
		Instant end = requireNonNull(DeadlineLeases.deadline(entry(saved(Map.of(PRINCIPAL, "bob"))).lease()));
		KvValues.of(client(), "values/", KvCodec.text())
			.put("a", "1", Duration.between(ClientInternals.of(client()).scheduler().timer().now(), end));
		assertThat(ServerInternals.of(running).controls().leases()).hasSize(1);
		assertThat(this.other.findByPrincipalName("ann")).hasSize(100);
	}

	@Test
	void queuedWriteDoesNotRunOnTheThreadOfThePreviousOne() {
		BlockingQueue<String> threads = new LinkedBlockingQueue<>();
		SessionSettings usual = store().settings();
		SessionSettings recording = new SessionSettings(usual.prefix(), TIMEOUT, usual.saveMode(), usual.codec(),
				usual.ids(), (session) -> {
					threads.add(Thread.currentThread().getName());
					return Map.of();
				}, false);
		KvSessionRepository repository = new KvSessionRepository(new SessionStore(client(), recording),
				FlushMode.ON_SAVE);
		String id = saved(Map.of()).getId();
		KvSession first = requireNonNull(repository.findById(id));
		KvSession second = requireNonNull(repository.findById(id));
		first.setAttribute("a", 1);
		second.setAttribute("b", 2);
		HeldCall held = this.server.kv().delay(KvMethod.TXN);
		CompletableFuture<?> both = CompletableFuture.allOf(first.save(), second.save());
		held.awaitArrival();
		held.release();
		both.join();
		assertThat(threads).startsWith(Thread.currentThread().getName(), "kv-client-update");
		assertThat(attributes(find(first))).isEqualTo(Map.of("a", 1, "b", 2));
	}

	@Test
	void queuedWriteWaitsForAsLongAsThoseBeforeItSucceed() {
		KvSession first = saved(Map.of());
		KvSession second = requireNonNull(this.sessions.findById(first.getId()));
		first.setAttribute("a", 1);
		second.setAttribute("b", 2);
		HeldCall held = this.server.kv().delay(KvMethod.TXN);
		CompletableFuture<?> both = CompletableFuture.allOf(first.save(), second.save());
		held.awaitArrival();
		advance(store().scheduler().requestTimeout().multipliedBy(3));
		held.release();
		both.join();
		assertThat(attributes(find(first))).isEqualTo(Map.of("a", 1, "b", 2));
	}

	@Test
	void revokedLeaseIsReplaced() {
		saved(Map.of());
		this.server.kv().reset();
		assertThat(entry(saved(Map.of())).lease()).isNotZero();
	}

	@Test
	void sessionsThatAreCreatedTogetherAreAllAnnounced() {
		SessionStore store = store();
		List<KvSession> created = Stream.generate(() -> KvSession.create(store, null)).limit(50).toList();
		created.stream().map(KvSession::save).toList().forEach(CompletableFuture::join);
		assertThat(keys()).noneMatch((key) -> key.startsWith("new/"));
		await("all events").until(() -> this.events.size() == created.size());
		assertThat(this.events).extracting((event) -> ((SessionCreatedEvent) event).getSessionId())
			.containsExactlyInAnyOrderElementsOf(created.stream().map(KvSession::getId).toList());
	}

	@Test
	void refusedSaveCanBeRepeated() {
		KvSession session = saved(Map.of());
		session.setAttribute("a", 1);
		this.server.kv().failNext(KvMethod.TXN, EtcdError.PERMISSION_DENIED);
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> this.sessions.save(session));
		this.sessions.save(session);
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1));
	}

	@Test
	void saveWithUnknownOutcomeIsNotRepeated() {
		KvSession session = saved(Map.of());
		session.setAttribute("a", 1);
		this.server.kv().failNext(KvMethod.TXN, EtcdError.TIMEOUT);
		assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> this.sessions.save(session));
		assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> this.sessions.save(session));
		assertThat(attributes(find(session))).isEmpty();
	}

	@Test
	void logoutWorksInAFullStore() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		TestKv.Outage outage = this.server.kv().noSpace();
		this.sessions.deleteById(session.getId());
		outage.close();
		assertThat(this.other.findById(session.getId())).isNull();
	}

	@Test
	void fullStoreOnlyFailsRequestsThatChangeTheirSession() {
		KvSession session = saved(Map.of("a", 1));
		TestKv.Outage outage = this.server.kv().noSpace();
		advance(Duration.ofMinutes(2));
		request(session);
		session.removeAttribute("a");
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> this.sessions.save(session));
		outage.close();
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1));
	}

	/** That of WebFlux, and the first step of one with the flush mode immediate. */
	@ParameterizedTest
	@ValueSource(strings = { "SPRING_SECURITY_CONTEXT",
			"org.springframework.security.web.csrf.HttpSessionCsrfTokenRepository.CSRF_TOKEN" })
	void logoutByAChangeDeletesTheSessionInAFullStore(String attribute) {
		KvSession session = saved(Map.of(attribute, login("ann")));
		TestKv.Outage outage = this.server.kv().noSpace();
		session.removeAttribute(attribute);
		session.changeSessionId();
		this.sessions.save(session);
		outage.close();
		assertThat(lastingKeys()).isEmpty();
	}

	@Test
	void logoutFollowsAChangeOfTheIdInTheSameRequest() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		this.sessions.deleteById(session.changeSessionId());
		assertThat(this.other.findByPrincipalName("ann")).isEmpty();
	}

	@Test
	void immediateFlushNeedsNoSave() {
		KvSession session = new KvSessionRepository(store(), FlushMode.IMMEDIATE).createSession();
		assertThat(attributes(find(session))).isEmpty();
		session.setAttribute("a", 1);
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1));
		session.setMaxInactiveInterval(Duration.ofHours(1));
		assertThat(find(session).getMaxInactiveInterval()).hasHours(1);
	}

	@Test
	void repeatedIdNeitherReplacesNorChangesAnotherSession() {
		FindByIndexNameSessionRepository<KvSession> same = repository(
				store(this.application, SaveMode.ON_SET_ATTRIBUTE, () -> "id"));
		KvSession first = same.createSession();
		same.save(first);
		assertThatIllegalStateException().isThrownBy(() -> same.save(same.createSession()));
		same.deleteById("id");
		same.save(same.createSession());
		first.setAttribute("a", 1);
		same.save(first);
		assertThat(attributes(find(first))).isEmpty();
	}

	/** An instance whose attributes the others cannot read. */
	private KvSessionRepository withOtherCodec() {
		KvCodec<Object> usual = store().settings().codec();
		KvCodec<Object> codec = KvCodec.of((value) -> ByteString.copyFromUtf8("!").concat(usual.encode(value)),
				(bytes) -> usual.decode(bytes.substring(1)));
		return new KvSessionRepository(
				new SessionStore(client(),
						new SessionSettings(store().keys().prefix(), TIMEOUT, SaveMode.ALWAYS, codec,
								UuidSessionIdGenerator.getInstance(), new PrincipalNameIndexResolver<>(), false)),
				FlushMode.IMMEDIATE);
	}

	@Test
	void unreadableAttributeIsAbsentAndStaysStored() {
		KvSessionRepository newer = withOtherCodec();
		KvSession session = newer.createSession();
		session.setAttribute("file", new File("a"));
		KvSession older = find(session);
		assertThat(older.<Object>getAttribute("file")).isNull();
		older.setAttribute("a", 1);
		this.other.save(older);
		assertThat(requireNonNull(newer.findById(session.getId())).getAttributeNames()).contains("file", "a");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void oneWarningDoesNotHideAnother(CapturedOutput output) {
		KvSession session = withOtherCodec().createSession();
		session.setAttribute("first", 1);
		session.setAttribute("second", 2);
		KvSession older = find(session);
		assertThat(older.<Object>getAttribute("first")).isNull();
		assertThat(older.<Object>getAttribute("second")).isNull();
		TestKv.Outage outage = this.server.kv().noSpace();
		advance(Duration.ofMinutes(2));
		request(session);
		outage.close();
		assertThat(output).contains("attribute 'first'", "attribute 'second'", "Sessions are not prolonged");
	}

	@Test
	void unreadableLoginStaysInTheIndex() {
		KvSessionRepository newer = withOtherCodec();
		KvSession session = newer.createSession();
		session.setAttribute("SPRING_SECURITY_CONTEXT", new SecurityContextImpl(
				UsernamePasswordAuthenticationToken.authenticated("ann", new File("a"), List.of())));
		KvSession older = find(session);
		older.setAttribute("a", 1);
		this.other.save(older);
		assertThat(newer.findByPrincipalName("ann")).containsOnlyKeys(session.getId());
		older.removeAttribute("SPRING_SECURITY_CONTEXT");
		this.other.save(older);
		assertThat(newer.findByPrincipalName("ann")).isEmpty();
	}

	/** The map has fewer buckets than one that was read, and so other bytes. */
	@ParameterizedTest
	@EnumSource
	void attributeThatWasOnlyReadDoesNotUndoARemoval(SaveMode mode) {
		KvSessionRepository slow = new KvSessionRepository(
				store(this.application, mode, UuidSessionIdGenerator.getInstance()), FlushMode.ON_SAVE);
		KvSession session = saved(Map.of("cart", new HashMap<>(Map.of("tea", 1))));
		KvSession reader = requireNonNull(slow.findById(session.getId()));
		assertThat(reader.<Object>getAttribute("cart")).isNotNull();
		session.removeAttribute("cart");
		this.sessions.save(session);
		slow.save(reader);
		assertThat(find(session).getAttributeNames()).isEmpty();
	}

	@Test
	void damagedSessionIsAbsent() {
		KvSession session = saved(Map.of("a", 1));
		KvEntry entry = entry(session);
		client().put(entry.keyText(), entry.value().substring(0, entry.value().size() - 1));
		assertThat(this.other.findById(session.getId())).isNull();
	}

	@Test
	void sessionOfALaterFormatFailsItsRequestsAndIsKept() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		giveLaterFormat(session);
		List<KvEntry> before = client().getAll("");
		session.setAttribute("a", 1);
		for (Runnable call : List.<Runnable>of(() -> this.other.findById(session.getId()),
				() -> this.other.findByPrincipalName("ann"), () -> this.other.deleteById(session.getId()),
				() -> this.sessions.save(session),
				() -> new ReactiveKvSessionRepository(store()).findById(session.getId()).block())) {
			assertThatExceptionOfType(UnsupportedFormatException.class).isThrownBy(call::run)
				.withMessageContainingAll("format level 99", Build.CURRENT.toString())
				.withMessageNotContaining(session.getId());
		}
		assertThat(client().getAll("")).isEqualTo(before);
	}

	@Test
	void sessionOfALaterFormatExpiresAndHoldsUpNoOtherEvent() {
		List<KvSession> both = Stream.of(saved(Map.of()), saved(Map.of()))
			.sorted(Comparator.comparing((session) -> SessionKeys.hash(session.getId())))
			.toList();
		giveLaterFormat(both.get(0));
		advance(LATEST);
		assertThat(keys()).isEmpty();
		await("the event of the other session")
			.until(() -> this.events.stream().anyMatch(SessionExpiredEvent.class::isInstance));
	}

	private void giveLaterFormat(Session session) {
		KvEntry entry = entry(session);
		ByteString value = store().encryption().encrypt(entry.key(), ByteString.copyFrom(new byte[] { 99 }));
		client().store().put(Requests.put(entry.key(), value, entry.lease())).join();
	}

	@Test
	void failingListenerReceivesTheOtherEventsOfARevision() throws Exception {
		BlockingQueue<Object> received = new LinkedBlockingQueue<>();
		saved(Map.of());
		saved(Map.of());
		open(this.application, SaveMode.ALWAYS, (event) -> {
			received.add(event);
			throw new IllegalStateException("expected by the test");
		});
		advance(LATEST);
		await("both events").until(() -> received.size() == 2);
	}

	private SessionStore store() {
		return store(this.application, SaveMode.ON_SET_ATTRIBUTE, UuidSessionIdGenerator.getInstance());
	}

	/** Does what Spring's filter does for a request that changes nothing. */
	private void request(Session session) {
		KvSession found = find(session);
		found.setLastAccessedTime(Instant.now());
		this.other.save(found);
	}

	/** Lets a session expire while its lease has time left. */
	private void outlive(Session session) {
		advance(TIMEOUT.minusSeconds(1));
		renewLease(session);
		advance(Duration.ofMinutes(1));
	}

	/** Gives the lease its full time again, as a restart or a new leader does. */
	private void renewLease(Session session) {
		client().store().leaseKeepAlive(entry(session).lease()).join();
	}

	private KvEntry entry(Session session) {
		return requireNonNull(client().get(store().keys().data(session.getId())));
	}

}
