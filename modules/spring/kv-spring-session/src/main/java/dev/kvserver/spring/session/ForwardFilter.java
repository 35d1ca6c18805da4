package dev.kvserver.spring.session;

import java.io.IOException;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;

/**
 * Sends a new session id before a forward ends. Tomcat then ignores further headers
 * without telling the wrappers of the response, so Spring Session would be too late. It
 * still saves the session in time, since Tomcat only sends the response afterwards.
 */
final class ForwardFilter implements Filter {

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		chain.doFilter(request, response);
		RequestSession session = RequestSession.of(request);
		if (session != null) {
			session.sendNewId();
		}
	}

}
