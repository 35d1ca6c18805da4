package dev.kvserver.spring.session;

import java.io.IOException;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.core.annotation.Order;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Spares a servlet request the second read of its session. Spring Session saves the
 * session before the response is sent. At the end of its filter, it looks the session up
 * again, only to decide whether to send a cookie. That lookup gets the saved session,
 * while those of the application always read the store.
 */
@Order(SessionRepositoryFilter.DEFAULT_ORDER - 1)
final class SavedSessionFilter implements Filter {

	private static final ThreadLocal<@Nullable Exchange> current = new ThreadLocal<>();

	static void remember(KvSession saved) {
		Exchange exchange = current.get();
		if (exchange != null) {
			current.set(new Exchange(exchange.response(), saved));
		}
	}

	/**
	 * Returns the session that this thread's request has saved last, if the application
	 * has finished with the request. Otherwise, returns {@code null}.
	 */
	static @Nullable KvSession atEndOfRequest() {
		Exchange exchange = current.get();
		return (exchange != null && exchange.response().isCommitted() && !FailedReads.isInRequest()) ? exchange.saved()
				: null;
	}

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		current.set(new Exchange(response, null));
		try {
			chain.doFilter(request, response);
		}
		finally {
			current.remove();
		}
	}

	private record Exchange(ServletResponse response, @Nullable KvSession saved) {
	}

}
