package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionExpiredEvent;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The contract, and what this module promises beyond it on any server. */
abstract class KvSessionContract extends SessionContract<KvSession> {

	private final List<SessionStore> stores = new ArrayList<>();

	abstract KvClient client();

	FindByIndexNameSessionRepository<KvSession> repository(SessionStore store) {
		return new KvSessionRepository(store, FlushMode.ON_SAVE);
	}

	final SessionStore store(String name, SaveMode saveMode, SessionIdGenerator ids) {
		return new SessionStore(client(), new SessionSettings("sessions/" + name + "/", TIMEOUT, saveMode,
				new KvSerialization(getClass().getClassLoader()), ids, new PrincipalIndex(), true));
	}

	@Override
	final FindByIndexNameSessionRepository<KvSession> open(String name, SaveMode saveMode,
			ApplicationEventPublisher publisher) throws Exception {
		SessionStore store = store(name, saveMode, UuidSessionIdGenerator.getInstance());
		this.stores.add(store);
		closeLater(new SessionEvents(store, publisher).watch(0)).started().get();
		return repository(store);
	}

	/** Returns the keys of the application, without their prefix. */
	final List<String> keys() {
		String prefix = "sessions/" + this.application + "/";
		return client().getAll(prefix).stream().map((entry) -> entry.keyText().substring(prefix.length())).toList();
	}

	/** Returns the keys that are left when the temporary ones have been deleted. */
	final List<String> lastingKeys() {
		this.stores.forEach((store) -> store.temporaryKeys().flush().join());
		// A deletion can have been in flight already.
		await("the end of the temporary keys").until(this::keys,
				(keys) -> keys.stream()
					.allMatch((key) -> !key.startsWith("former/")
							&& (!key.startsWith("access/") || keys.contains("data/" + key.substring(7)))));
		return keys();
	}

	@Test
	void expiryLeavesNothingAndALateSaveAddsNothing() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		session.setMaxInactiveInterval(Duration.ofSeconds(-1));
		this.sessions.save(session);
		session.changeSessionId();
		session.setMaxInactiveInterval(Duration.ofSeconds(2));
		this.sessions.save(session);
		advance(Duration.ofSeconds(6));
		await("the end of all keys").until(() -> keys().isEmpty());

		session.setAttribute("a", 1);
		session.setMaxInactiveInterval(TIMEOUT);
		this.sessions.save(session);
		assertThat(keys()).isEmpty();
	}

	@Test
	void logoutLeavesNothing() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		KvSession late = find(session);
		this.sessions.deleteById(session.getId());
		late.changeSessionId();
		this.other.save(late);
		assertThat(lastingKeys()).isEmpty();
	}

	@Test
	void onlyOneOfTwoChangesOfTheIdSucceeds() {
		KvSession first = saved(Map.of(PRINCIPAL, "ann"));
		KvSession second = find(first);
		first.changeSessionId();
		this.sessions.save(first);
		second.changeSessionId();
		this.other.save(second);
		assertThat(this.other.findById(second.getId())).isNull();
		assertThat(this.other.findByPrincipalName("ann")).containsOnlyKeys(first.getId());
	}

	@Test
	void changeOfTheIdKeepsConcurrentChanges() {
		KvSession first = saved(Map.of());
		KvSession second = find(first);
		second.setAttribute(PRINCIPAL, "ann");
		this.other.save(second);
		first.changeSessionId();
		this.sessions.save(first);
		assertThat(this.other.findByPrincipalName("ann")).containsOnlyKeys(first.getId());
		assertThat(keys()).filteredOn((key) -> key.startsWith("index/")).hasSize(1);
	}

	@Test
	void attributesThatWereOnlyReadDoNotUndoOtherChanges() throws Exception {
		FindByIndexNameSessionRepository<KvSession> always = open(this.application, SaveMode.ALWAYS);
		KvSession writer = saved(Map.of("a", 0));
		KvSession reader = requireNonNull(always.findById(writer.getId()));
		assertThat(reader.<Integer>getAttribute("a")).isZero();
		writer.setAttribute("a", 1);
		this.sessions.save(writer);
		for (int value = 1; value <= 2; value++) {
			reader.setAttribute("b", value);
			always.save(reader);
		}
		assertThat(attributes(find(writer))).isEqualTo(Map.of("a", 1, "b", 2));
	}

	@Test
	void accessOnlyWritesTheAccessKey() {
		KvSession session = saved(Map.of(PRINCIPAL, "ann"));
		String prefix = "sessions/" + this.application + "/";
		KvSession later = accessedLater(session);
		this.other.save(later);
		assertThat(client().getAll(prefix)).filteredOn((entry) -> entry.version() > 1)
			.extracting(KvEntry::keyText)
			.containsExactly(prefix + "access/" + SessionKeys.hash(session.getId()));
		assertThat(find(session).getLastAccessedTime()).isEqualTo(later.getLastAccessedTime());
	}

	@Test
	void assignmentThatChangesNothingIsNotWritten() {
		KvSession session = find(saved(Map.of("a", "same")));
		session.setAttribute("a", "same");
		session.removeAttribute("absent");
		session.setMaxInactiveInterval(TIMEOUT);
		this.other.save(session);
		assertThat(client().getAll("sessions/" + this.application + "/")).extracting(KvEntry::version).containsOnly(1L);
	}

	@Test
	void accessAndChangeKeepEachOther() {
		KvSession writer = saved(Map.of(PRINCIPAL, "ann"));
		KvSession reader = accessedLater(writer);
		writer.setAttribute("a", 1);
		this.sessions.save(writer);
		this.other.save(reader);
		writer.setAttribute("b", 2);
		this.sessions.save(writer);
		assertThat(attributes(find(writer))).isEqualTo(Map.of(PRINCIPAL, "ann", "a", 1, "b", 2));
		assertThat(find(writer).getLastAccessedTime()).isEqualTo(reader.getLastAccessedTime());
	}

	@Test
	void accessUndoesNeitherALogoutNorAChangeOfTheId() {
		KvSession left = saved(Map.of(PRINCIPAL, "ann"));
		KvSession renamed = saved(Map.of(PRINCIPAL, "ann"));
		List<KvSession> readers = List.of(accessedLater(left), accessedLater(renamed));
		this.sessions.deleteById(left.getId());
		renamed.changeSessionId();
		this.sessions.save(renamed);
		readers.forEach(this.other::save);
		assertThat(lastingKeys()).hasSize(3).allMatch((key) -> key.endsWith(SessionKeys.hash(renamed.getId())));
	}

	private KvSession accessedLater(KvSession session) {
		KvSession found = find(session);
		found.setLastAccessedTime(found.getLastAccessedTime().plus(Duration.ofMinutes(5)));
		return found;
	}

	@Test
	void storeShowsNeitherIdsNorNames() throws Exception {
		String prefix = "sessions/" + this.application + "/";
		Queue<KvEvent> changes = new ConcurrentLinkedQueue<>();
		closeLater(client().watch(KvWatchRequest.prefix(prefix), changes::addAll)).started().get();
		KvSession session = saved(Map.of(PRINCIPAL, "ann@example.com"));
		await("all four keys").until(() -> changes.size() >= 4);
		assertThat(changes).allSatisfy(
				(change) -> assertThat(change.keyText() + change.text()).doesNotContain(session.getId(), "example"));
	}

	@Test
	void forgedOrCopiedSessionIsAbsent() {
		SessionStore store = store(this.application, SaveMode.ALWAYS, UuidSessionIdGenerator.getInstance());
		KvSession admin = saved(Map.of(PRINCIPAL, "admin"));
		client().put(store.keys().data("copied"),
				requireNonNull(client().get(store.keys().data(admin.getId()))).value());
		client().put(store.keys().data("forged"), new SessionRecord("forged", store.now(), store.now(), TIMEOUT,
				Map.of(), Set.of(), EvictionPriority.LOGGED_IN)
			.encode());
		for (String id : List.of("copied", "forged")) {
			client().put(store.keys().access(id),
					requireNonNull(client().get(store.keys().access(admin.getId()))).value());
		}
		assertThat(this.other.findById("copied")).isNull();
		assertThat(this.other.findById("forged")).isNull();
		assertThat(store.encryption().rejected()).isEqualTo(2);
	}

	@Test
	void earlierAttributesDoNotCountWithALaterAccess() {
		KvSession session = saved(Map.of("role", "admin"));
		KvEntry earlier = client().getAll("sessions/" + this.application + "/data/").get(0);
		session.removeAttribute("role");
		this.sessions.save(session);
		client().put(earlier.keyText(), earlier.value());
		assertThat(this.other.findById(session.getId())).isNull();
	}

	@Test
	void sweepDeletesAllKeysOfUnusedSessions() throws Exception {
		KvSession used = saved(Map.of());
		KvSession unused = this.sessions.createSession();
		unused.setAttribute(PRINCIPAL, "ann");
		unused.setLastAccessedTime(unused.getCreationTime().minus(TIMEOUT).plusSeconds(3));
		this.sessions.save(unused);
		advance(Duration.ofSeconds(4));
		SessionStore store = store(this.application, SaveMode.ALWAYS, UuidSessionIdGenerator.getInstance());
		await("the expiry").until(() -> store.cleanup().sweep().join() == 1);
		assertThat(keys()).hasSize(2).allMatch((key) -> key.endsWith(SessionKeys.hash(used.getId())));
		next(SessionCreatedEvent.class, used);
		next(SessionCreatedEvent.class, unused);
		assertThat(next(SessionExpiredEvent.class, unused).getLastAccessedTime())
			.isEqualTo(unused.getLastAccessedTime());
	}

	@Test
	void newSessionCanFillARequest() throws Exception {
		KvSession session = saved(Map.of("upload", new byte[1_400_000]));
		assertThat(find(session).<byte[]>getAttribute("upload")).hasSize(1_400_000);
		next(SessionCreatedEvent.class, session);
	}

}
