package com.example.sessions;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.web.authentication.session.ConcurrentSessionControlAuthenticationStrategy;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The time and the space of sessions. The control is a Redis without a limit. */
@SpringBootTest(properties = { "kv.server.listen.enabled=false", "kv.client.budgets.sessions=3300KB",
		"spring.session.timeout=30d", "spring.session.data.redis.namespace=control" })
class SessionsControlTests {

	private final FindByIndexNameSessionRepository<Session> sessions;

	private final List<String> created = new ArrayList<>();

	@SuppressWarnings("unchecked") // it only gets its own sessions
	SessionsControlTests(@Autowired FindByIndexNameSessionRepository<?> sessions) {
		this.sessions = (FindByIndexNameSessionRepository<Session>) sessions;
	}

	@AfterEach
	void deleteSessions() {
		this.created.forEach(this.sessions::deleteById);
	}

	@Test
	void thirdLoginEndsTheSessionThatWasNotUsed() {
		String active = logIn("ann", 10);
		String idle = logIn("ann", 10);
		awaitTime(find(idle).getLastAccessedTime().plusSeconds(1));
		this.sessions.save(begin(active));
		SessionRegistry registry = new SpringSessionBackedSessionRegistry<>(this.sessions);
		var control = new ConcurrentSessionControlAuthenticationStrategy(registry);
		control.setMaximumSessions(2);
		control.onAuthentication(UsernamePasswordAuthenticationToken.authenticated("ann", null, List.of()),
				new MockHttpServletRequest(), new MockHttpServletResponse());
		assertThat(registry.getAllSessions("ann", false)).extracting(SessionInformation::getSessionId)
			.containsExactly(active);
	}

	@Test
	void requestThatOutlastsTheEarlierEndKeepsItsSession() {
		Session session = find(visit(10));
		Instant start = Instant.now().minusSeconds(6);
		session.setLastAccessedTime(start);
		session.setMaxInactiveInterval(Duration.ofSeconds(8));
		this.sessions.save(session);
		Session slow = begin(session.getId());
		awaitTime(start.plusSeconds(10));
		slow.setAttribute("order", 1);
		this.sessions.save(slow);
		assertThat(find(session.getId()).<Integer>getAttribute("order")).isOne();
	}

	@Test
	void timeoutOfZeroEndsTheSession() {
		Session session = begin(visit(10));
		session.setMaxInactiveInterval(Duration.ZERO);
		this.sessions.save(session);
		assertThat(exists(session.getId())).isFalse();
	}

	@Test
	void slowRequestWinsWithAValueEqualToWhatItHadRead() {
		String id = visit(10);
		Session slow = begin(id);
		resize(id, 20);
		slow.setAttribute("content", slow.<byte[]>getRequiredAttribute("content").clone());
		this.sessions.save(slow);
		assertThat(find(id).<byte[]>getAttribute("content")).hasSize(10);
	}

	@Test
	void crawlerTakesNeitherCartsNorLogins() {
		List<String> customers = new ArrayList<>();
		IntStream.range(0, 170).forEach((user) -> customers.add(logIn("user" + user, 5_500)));
		IntStream.range(0, 120).forEach((cart) -> customers.add(resize(visit(10), 5_500)));
		IntStream.range(0, 600).forEach((request) -> visit(3_000));
		assertThat(customers).allMatch(this::exists);
	}

	@Test
	void largeLoginsOfOneUserLeaveRoomForTheLoginPage() {
		String earlier = visit(500);
		IntStream.range(0, 110).forEach((login) -> logIn("eve", 36_000));
		assertThat(List.of(earlier, visit(500), logIn("bob", 500))).allMatch(this::exists);
	}

	@Test
	void sessionsThatGrowAndShrinkLeaveRoomForNewVisitors() {
		List<String> visitors = Stream.generate(() -> visit(10)).limit(12).toList();
		for (int change = 0; change < 2_500; change++) {
			resize(visitors.get(change % 12), (change / 12 % 2 == 0) ? 10_000 : 10);
		}
		assertThat(exists(visit(10))).isTrue();
	}

	private static void awaitTime(Instant time) {
		await().until(() -> Instant.now().isAfter(time));
	}

	private String visit(int bytes) {
		Session session = this.sessions.createSession();
		session.setAttribute("content", new byte[bytes]);
		this.sessions.save(session);
		this.created.add(session.getId());
		return session.getId();
	}

	private String logIn(String user, int bytes) {
		Session session = begin(visit(bytes));
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
		this.sessions.save(session);
		return session.getId();
	}

	private String resize(String id, int bytes) {
		Session session = begin(id);
		session.setAttribute("content", new byte[bytes]);
		this.sessions.save(session);
		return id;
	}

	/** Does what Spring's filter does when a request begins. */
	private Session begin(String id) {
		Session session = find(id);
		session.setLastAccessedTime(Instant.now());
		return session;
	}

	private Session find(String id) {
		return requireNonNull(this.sessions.findById(id), "the session");
	}

	private boolean exists(String id) {
		return this.sessions.findById(id) != null;
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration(
			exclude = { HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class })
	static class Application {

	}

}
