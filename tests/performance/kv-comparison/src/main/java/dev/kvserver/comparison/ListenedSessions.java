package dev.kvserver.comparison;

import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;

import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/** The workload of sessions with a listener, whose requests pass the servlet filter. */
@Component
@Profile("listeners")
class ListenedSessions {

	private final SessionRepositoryFilter<?> filter;

	private final Listener listener;

	ListenedSessions(SessionRepositoryFilter<?> filter, Listener listener) {
		this.filter = filter;
		this.listener = listener;
	}

	/** Fails unless the listener hears of the beginning and the end of a session. */
	long check() throws InterruptedException {
		visit();
		if (!this.listener.created.await(1, TimeUnit.MINUTES) || !this.listener.destroyed.await(1, TimeUnit.MINUTES)) {
			throw new IllegalStateException("The listener is not called");
		}
		return 1;
	}

	/** Makes the changes of Spring Security for a form, a login and a logout. */
	void visit() {
		Cookie[] form = send((request) -> request.getSession().setAttribute("token", UUID.randomUUID().toString()));
		Cookie[] login = send((request) -> {
			HttpSession session = request.getSession();
			requireNonNull(session.getAttribute("token"));
			request.changeSessionId();
			session.removeAttribute("token");
			session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME,
					UUID.randomUUID().toString());
			session.setAttribute("profile", Workloads.VALUE);
		}, form);
		send((request) -> {
			requireNonNull(request.getSession().getAttribute("profile"));
			request.getSession().invalidate();
		}, login);
	}

	private Cookie[] send(Consumer<HttpServletRequest> handler, Cookie... cookies) {
		MockHttpServletRequest request = new MockHttpServletRequest("POST", "/");
		request.setCookies(cookies);
		MockHttpServletResponse response = new MockHttpServletResponse();
		try {
			this.filter.doFilter(request, response, (filtered, _) -> handler.accept((HttpServletRequest) filtered));
		}
		catch (IOException | ServletException ex) {
			throw new IllegalStateException(ex);
		}
		return response.getCookies();
	}

	@Component
	@Profile("listeners")
	static class Listener implements HttpSessionListener {

		private final CountDownLatch created = new CountDownLatch(1);

		private final CountDownLatch destroyed = new CountDownLatch(1);

		@Override
		public void sessionCreated(HttpSessionEvent event) {
			this.created.countDown();
		}

		@Override
		public void sessionDestroyed(HttpSessionEvent event) {
			this.destroyed.countDown();
		}

	}

	/** Only this repository of Spring Session for Redis has events. */
	@Configuration(proxyBeanMethods = false)
	@Profile("listeners & redis")
	@EnableRedisIndexedHttpSession
	static class IndexedRedis {

	}

}
