package dev.kvserver.spring.session;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvException;
import dev.kvserver.client.internal.call.CallFailures;

import org.springframework.core.annotation.Order;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Treats an unreadable session as absent in servlet requests for {@link ActuatorPaths}.
 */
@Order(SessionRepositoryFilter.DEFAULT_ORDER + 1)
final class ActuatorSessionFilter implements Filter {

	private final Supplier<ActuatorPaths> paths;

	ActuatorSessionFilter(Supplier<ActuatorPaths> paths) {
		this.paths = paths;
	}

	@Override
	public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
			throws IOException, ServletException {
		if (request instanceof HttpServletRequest http
				&& this.paths.get().contain(Objects.requireNonNullElse(http.getPathInfo(), http.getServletPath()))) {
			request.setAttribute(FailedReads.ACTUATOR, true);
			chain.doFilter(new OptionalSessionRequest(http), response);
		}
		else {
			chain.doFilter(request, response);
		}
	}

	/** Asking for a new session still fails, so a page behind a login gets 503. */
	private static final class OptionalSessionRequest extends HttpServletRequestWrapper {

		private boolean unreadable;

		OptionalSessionRequest(HttpServletRequest request) {
			super(request);
		}

		@Override
		public @Nullable HttpSession getSession(boolean create) {
			try {
				return (this.unreadable && !create) ? null : super.getSession(create);
			}
			catch (KvException ex) {
				if (create || !CallFailures.isUnavailable(ex)) {
					throw ex;
				}
				this.unreadable = true;
				return null;
			}
		}

		@Override
		public @Nullable String getRequestedSessionId() {
			return (getSession(false) == null && this.unreadable) ? null : super.getRequestedSessionId();
		}

		@Override
		public boolean isRequestedSessionIdValid() {
			return getRequestedSessionId() != null && super.isRequestedSessionIdValid();
		}

	}

}
