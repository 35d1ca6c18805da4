package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What applications can expect of any indexed repository. Each test has two instances of
 * an application. The tests also run on Spring Session's repository for Redis.
 *
 * @param <S> the type of the sessions
 */
abstract class SessionContract<S extends Session> {

	static final String PRINCIPAL = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

	static final String CONTEXT = HttpSessionSecurityContextRepository.SPRING_SECURITY_CONTEXT_KEY;

	static final Duration TIMEOUT = Duration.ofMinutes(30);

	/** The name of the application. */
	final String application = UUID.randomUUID().toString();

	/** The events that the instance {@link #other} has published. */
	final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

	FindByIndexNameSessionRepository<S> sessions;

	FindByIndexNameSessionRepository<S> other;

	private final Deque<AutoCloseable> resources = new ArrayDeque<>();

	/** Starts an instance of an application. */
	abstract FindByIndexNameSessionRepository<S> open(String name, SaveMode saveMode,
			ApplicationEventPublisher publisher) throws Exception;

	/** Moves the clock, if it does not move by itself. */
	void advance(Duration time) {
	}

	final <T extends AutoCloseable> T closeLater(T resource) {
		this.resources.push(resource);
		return resource;
	}

	@BeforeEach
	void openInstances() throws Exception {
		this.sessions = open(this.application, SaveMode.ON_SET_ATTRIBUTE);
		this.other = open(this.application, SaveMode.ON_SET_ATTRIBUTE, this.events::add);
	}

	@AfterEach
	void closeResources() throws Exception {
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@Test
	void savedSessionIsFoundByAnotherInstance() {
		S session = this.sessions.createSession();
		session.setAttribute("text", "ä/b");
		session.setAttribute("list", new ArrayList<>(List.of(1, 2)));
		assertThat(this.other.findById(session.getId())).isNull();
		this.sessions.save(session);

		S found = find(session);
		assertThat(found.getId()).isEqualTo(session.getId());
		assertThat(attributes(found)).isEqualTo(Map.of("text", "ä/b", "list", List.of(1, 2)));
		assertThat(found.getCreationTime()).isEqualTo(session.getCreationTime().truncatedTo(ChronoUnit.MILLIS));
		assertThat(found.getMaxInactiveInterval()).isEqualTo(TIMEOUT);
		assertThat(found.isExpired()).isFalse();
	}

	@Test
	void unknownSessionIsNeitherFoundNorDeleted() {
		S session = saved(Map.of());
		for (String id : List.of("unknown", "", "*", "../" + session.getId())) {
			assertThat(this.sessions.findById(id)).isNull();
			this.sessions.deleteById(id);
		}
		assertThat(this.sessions.findById(session.getId())).isNotNull();
	}

	@Test
	@SuppressWarnings("NullAway") // the servlet API passes null
	void attributesAreAddedChangedAndRemoved() {
		S session = find(saved(Map.of("kept", 1, "changed", 1, "removed", 1, "null", 1)));
		session.setAttribute("added", 2);
		session.setAttribute("changed", 2);
		session.removeAttribute("removed");
		session.setAttribute("null", null);
		session.setAttribute("brief", 2);
		session.removeAttribute("brief");
		this.other.save(session);
		assertThat(attributes(find(session))).isEqualTo(Map.of("kept", 1, "changed", 2, "added", 2));
	}

	@Test
	void sessionIsSavedSeveralTimes() {
		S session = saved(Map.of("a", 1));
		session.removeAttribute("a");
		this.sessions.save(session);
		session.setAttribute("a", 1);
		this.sessions.save(session);
		this.sessions.save(session);
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1));
	}

	@Test
	void sessionHasMoreAttributesThanATransactionHasOperations() {
		Map<String, Object> many = new HashMap<>();
		IntStream.range(0, 300).forEach((number) -> many.put("a" + number, number));
		S session = saved(many);
		session.changeSessionId();
		this.sessions.save(session);
		assertThat(attributes(find(session))).isEqualTo(many);
		many.keySet().forEach(session::removeAttribute);
		this.sessions.save(session);
		assertThat(attributes(find(session))).isEmpty();
	}

	@Test
	void overlappingRequestsKeepEachOthersChanges() {
		S first = saved(Map.of("a", 0, "b", 0, "c", 0));
		S second = find(first);
		first.setAttribute("a", 1);
		first.removeAttribute("c");
		first.setMaxInactiveInterval(Duration.ofHours(2));
		second.setAttribute("b", 2);
		this.sessions.save(first);
		this.other.save(second);
		assertThat(attributes(find(first))).isEqualTo(Map.of("a", 1, "b", 2));
		assertThat(find(first).getMaxInactiveInterval()).hasHours(2);
	}

	@Test
	void parallelRequestsKeepEachOthersChanges() throws Exception {
		String id = saved(Map.of()).getId();
		ExecutorService threads = Executors.newCachedThreadPool();
		closeLater(threads::shutdown);
		List<Callable<Integer>> requests = new ArrayList<>();
		for (int i = 0; i < 16; i++) {
			FindByIndexNameSessionRepository<S> instance = (i % 2 == 0) ? this.sessions : this.other;
			S session = requireNonNull(instance.findById(id));
			session.setAttribute("a" + i, i);
			requests.add(Executors.callable(() -> instance.save(session), i));
		}
		for (Future<Integer> request : threads.invokeAll(requests)) {
			request.get();
		}
		assertThat(requireNonNull(this.other.findById(id)).getAttributeNames()).hasSize(16);
	}

	@Test
	void lastSaveOfAnAttributeWins() {
		S first = saved(Map.of("a", 0));
		S second = find(first);
		first.setAttribute("a", 1);
		second.setAttribute("a", 2);
		this.other.save(second);
		this.sessions.save(first);
		assertThat(attributes(find(first))).isEqualTo(Map.of("a", 1));
	}

	@ParameterizedTest
	@EnumSource
	void saveModeDecidesWhetherChangesInPlaceAreStored(SaveMode mode) throws Exception {
		FindByIndexNameSessionRepository<S> instance = open(this.application, mode);
		S session = requireNonNull(instance.findById(saved(Map.of("list", new ArrayList<>())).getId()));
		session.<List<String>>getRequiredAttribute("list").add("x");
		instance.save(session);
		assertThat(find(session).<List<String>>getAttribute("list"))
			.hasSize((mode == SaveMode.ON_SET_ATTRIBUTE) ? 0 : 1);
	}

	@Test
	void laterAccessIsStored() {
		S session = find(saved(Map.of()));
		Instant access = session.getLastAccessedTime().plus(Duration.ofMinutes(20));
		session.setLastAccessedTime(access);
		this.other.save(session);
		assertThat(find(session).getLastAccessedTime()).isEqualTo(access);
	}

	@Test
	void sessionWithAnOldAccessHasExpired() {
		S session = saved(Map.of(PRINCIPAL, "ann"));
		session.setLastAccessedTime(session.getLastAccessedTime().minus(TIMEOUT).minusSeconds(1));
		assertThat(session.isExpired()).isTrue();
		this.sessions.save(session);
		assertThat(this.other.findById(session.getId())).isNull();
		assertThat(this.other.findByPrincipalName("ann")).isEmpty();
	}

	@Test
	void timeoutOfZeroEndsTheSession() {
		S session = saved(Map.of());
		session.setMaxInactiveInterval(Duration.ZERO);
		this.sessions.save(session);
		assertThat(this.other.findById(session.getId())).isNull();
	}

	@Test
	void lastSaveAlsoWinsWithWhatItHadRead() {
		S fast = saved(Map.of("a", 0));
		S slow = find(fast);
		fast.setAttribute("a", 1);
		fast.setAttribute("b", 1);
		fast.setMaxInactiveInterval(Duration.ofHours(2));
		this.sessions.save(fast);
		slow.setAttribute("a", 0);
		slow.removeAttribute("b");
		slow.setMaxInactiveInterval(TIMEOUT);
		this.other.save(slow);
		assertThat(attributes(find(fast))).isEqualTo(Map.of("a", 0));
		assertThat(find(fast).getMaxInactiveInterval()).isEqualTo(TIMEOUT);
	}

	@Test
	void negativeTimeoutMeansNoLimit() {
		S session = saved(Map.of());
		session.setMaxInactiveInterval(Duration.ofSeconds(-1));
		session.setLastAccessedTime(Instant.EPOCH);
		this.sessions.save(session);
		assertThat(find(session).isExpired()).isFalse();
	}

	@Test
	void lateSaveDoesNotUndoALogout() {
		S late = saved(Map.of(PRINCIPAL, "ann"));
		this.other.deleteById(late.getId());
		late.setAttribute("a", 1);
		this.sessions.save(late);
		assertThat(this.other.findById(late.getId())).isNull();
		assertThat(this.other.findByPrincipalName("ann")).isEmpty();
	}

	@Test
	void changedIdReplacesTheOldOne() {
		S session = saved(Map.of("a", 1, PRINCIPAL, "ann"));
		String old = session.getId();
		String between = session.changeSessionId();
		String last = session.changeSessionId();
		session.setAttribute("b", 2);
		this.sessions.save(session);
		assertThat(session.getId()).isEqualTo(last);
		assertThat(this.other.findById(old)).isNull();
		assertThat(this.other.findById(between)).isNull();
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1, "b", 2, PRINCIPAL, "ann"));
		assertThat(this.other.findByPrincipalName("ann")).containsOnlyKeys(last);
	}

	@Test
	void idIsChangedBeforeTheFirstSave() {
		S session = this.sessions.createSession();
		String old = session.getId();
		session.changeSessionId();
		this.sessions.save(session);
		assertThat(this.other.findById(old)).isNull();
		assertThat(this.other.findById(session.getId())).isNotNull();
	}

	@Test
	void sessionsAreFoundByTheirPrincipal() {
		S named = saved(Map.of(PRINCIPAL, "ann"));
		S loggedIn = saved(Map.of(CONTEXT, login("ann")));
		saved(Map.of(PRINCIPAL, "ann/b"));
		saved(Map.of());
		assertThat(this.other.findByPrincipalName("ann")).containsOnlyKeys(named.getId(), loggedIn.getId());
		assertThat(this.other.findByPrincipalName("an")).isEmpty();
		assertThat(this.other.findByIndexNameAndIndexValue("other", "ann")).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void indexFollowsThePrincipal(boolean security) {
		String name = security ? CONTEXT : PRINCIPAL;
		S session = saved(Map.of(name, security ? login("ann") : "ann"));
		session.setAttribute("other", 1);
		this.sessions.save(session);
		assertThat(this.other.findByPrincipalName("ann")).containsOnlyKeys(session.getId());

		S changed = find(session);
		changed.setAttribute(name, security ? login("bob") : "bob");
		this.other.save(changed);
		assertThat(this.other.findByPrincipalName("ann")).isEmpty();
		assertThat(this.other.findByPrincipalName("bob")).containsOnlyKeys(session.getId());

		changed.removeAttribute(name);
		this.other.save(changed);
		assertThat(this.other.findByPrincipalName("bob")).isEmpty();
	}

	@Test
	void registryOfSpringSecurityExpiresASession() {
		S first = saved(Map.of(CONTEXT, login("ann")));
		S second = saved(Map.of(CONTEXT, login("ann")));
		SessionRegistry registry = new SpringSessionBackedSessionRegistry<>(this.other);
		assertThat(registry.getAllSessions("ann", false)).hasSize(2);
		requireNonNull(registry.getSessionInformation(first.getId())).expireNow();
		assertThat(registry.getAllSessions("ann", false)).extracting(SessionInformation::getSessionId)
			.containsExactly(second.getId());
	}

	@Test
	void anotherInstanceLearnsOfCreationAndLogout() throws Exception {
		S session = saved(Map.of("a", 1));
		assertThat(attributes(next(SessionCreatedEvent.class, session))).isEqualTo(Map.of("a", 1));
		// Neither of these changes is an event.
		session.setAttribute("a", 2);
		this.sessions.save(session);
		session.changeSessionId();
		this.sessions.save(session);
		this.sessions.deleteById(session.getId());
		assertThat(attributes(next(SessionDeletedEvent.class, session))).isEqualTo(Map.of("a", 2));
	}

	@Test
	void anotherInstanceLearnsOfExpiry() throws Exception {
		S session = this.sessions.createSession();
		session.setAttribute(PRINCIPAL, "ann");
		session.setMaxInactiveInterval(Duration.ofSeconds(3));
		this.sessions.save(session);
		next(SessionCreatedEvent.class, session);
		advance(Duration.ofSeconds(8));
		assertThat(attributes(next(SessionExpiredEvent.class, session))).isEqualTo(Map.of(PRINCIPAL, "ann"));
		assertThat(this.other.findById(session.getId())).isNull();
		assertThat(this.other.findByPrincipalName("ann")).isEmpty();
	}

	@Test
	void applicationsDoNotShareSessions() throws Exception {
		FindByIndexNameSessionRepository<S> foreign = open(this.application + "2", SaveMode.ON_SET_ATTRIBUTE);
		foreign.save(foreign.createSession());
		S session = saved(Map.of(PRINCIPAL, "ann"));
		assertThat(foreign.findById(session.getId())).isNull();
		assertThat(foreign.findByPrincipalName("ann")).isEmpty();
		next(SessionCreatedEvent.class, session);
	}

	final FindByIndexNameSessionRepository<S> open(String name, SaveMode saveMode) throws Exception {
		return open(name, saveMode, (event) -> {
		});
	}

	final S saved(Map<String, Object> attributes) {
		S session = this.sessions.createSession();
		attributes.forEach(session::setAttribute);
		this.sessions.save(session);
		return session;
	}

	final S find(Session session) {
		return requireNonNull(this.other.findById(session.getId()), "the session");
	}

	/** Checks the next event, and returns its session. */
	final Session next(Class<? extends AbstractSessionEvent> type, Session session) throws InterruptedException {
		AbstractSessionEvent event = assertThat(this.events.poll(2, TimeUnit.MINUTES))
			.asInstanceOf(InstanceOfAssertFactories.type(type))
			.actual();
		assertThat(event.getSessionId()).isEqualTo(session.getId());
		return event.getSession();
	}

	static Map<String, Object> attributes(Session session) {
		return session.getAttributeNames()
			.stream()
			.collect(Collectors.toMap((name) -> name, session::getRequiredAttribute));
	}

	static SecurityContext login(String name) {
		UserDetails user = User.withUsername(name).password("").roles("USER").build();
		return new SecurityContextImpl(
				UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities()));
	}

}
