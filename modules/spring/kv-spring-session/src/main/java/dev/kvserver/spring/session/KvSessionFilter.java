package dev.kvserver.spring.session;

import java.io.IOException;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Spring Session's filter, with sessions that behave like those of the container. Spring
 * Session still reads the session, and saves it before the response is committed and when
 * a dispatch ends. The {@link RequestSession} covers the cases that it misses, and the
 * application gets a {@link KvHttpSession}.
 */
final class KvSessionFilter extends SessionRepositoryFilter<KvSession> {

	private final HttpSessions sessions;

	private HttpSessionIdResolver ids;

	KvSessionFilter(HttpSessions sessions) {
		super(sessions.repository());
		this.sessions = sessions;
		this.ids = sessions.ids();
		super.setHttpSessionIdResolver(this.ids);
	}

	@Override
	public void setHttpSessionIdResolver(HttpSessionIdResolver ids) {
		super.setHttpSessionIdResolver(ids);
		this.ids = ids;
	}

	@Override
	protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		RequestSession session = RequestSession.beginDispatch(this.sessions, this.ids, request, response);
		try {
			super.doFilterInternal(request, response, (springRequest, springResponse) -> {
				SessionResponse inner = new SessionResponse((HttpServletResponse) springResponse, session);
				try {
					chain.doFilter(new SessionRequest((HttpServletRequest) springRequest, inner, session), inner);
				}
				finally {
					session.holdUntilDispatchEnds();
				}
			});
		}
		finally {
			session.endDispatch();
		}
	}

}
