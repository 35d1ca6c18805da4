package dev.kvserver.spring.boot.internal.web;

import java.io.IOException;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import org.springframework.core.Ordered;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Responds with 503 if the store is unavailable, and the application has not handled the
 * failure. The body is the application's error page, or plain text if that page needs the
 * store or a login.
 */
public final class UnavailableFilter extends OncePerRequestFilter implements Ordered {

	private static final String FAILED = UnavailableFilter.class.getName() + ".FAILED";

	private final UnavailableRequests requests = new UnavailableRequests();

	/** Runs after the observation filter, and before the session and security filters. */
	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE + 2;
	}

	@Override
	protected boolean shouldNotFilterAsyncDispatch() {
		return false;
	}

	@Override
	protected boolean shouldNotFilterErrorDispatch() {
		return false;
	}

	@Override
	protected void doFilterNestedErrorDispatch(HttpServletRequest request, HttpServletResponse response,
			FilterChain chain) throws ServletException, IOException {
		doFilterInternal(request, response, chain);
	}

	@Override
	protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		boolean errorPage = request.getDispatcherType() == DispatcherType.ERROR;
		try {
			if (errorPage && request.getAttribute(FAILED) != null) {
				renderErrorPage(request, response, chain);
			}
			else {
				chain.doFilter(request, response);
			}
		}
		catch (ServletException | IOException | RuntimeException ex) {
			if (response.isCommitted() || !this.requests.report(ex)) {
				throw ex;
			}
			if (errorPage) {
				sendText(response);
			}
			else {
				request.setAttribute(FAILED, true);
				UnavailableRequests.HEADERS.forEach(response::setHeader);
				response.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE, UnavailableRequests.MESSAGE);
			}
		}
	}

	private static void renderErrorPage(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
			throws ServletException, IOException {
		chain.doFilter(request, new ErrorPageResponse(response));
		if (!response.isCommitted() && response.getStatus() >= 300 && response.getStatus() < 500) {
			sendText(response);
		}
	}

	private static void sendText(HttpServletResponse response) throws IOException {
		response.reset();
		response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
		UnavailableRequests.HEADERS.forEach(response::setHeader);
		response.setContentType("text/plain;charset=UTF-8");
		response.getWriter().write(UnavailableRequests.MESSAGE);
	}

	/**
	 * A response wrapper that stays uncommitted when Spring Security denies access to the
	 * error page.
	 */
	private static final class ErrorPageResponse extends HttpServletResponseWrapper {

		ErrorPageResponse(HttpServletResponse response) {
			super(response);
		}

		@Override
		public void sendRedirect(String location) {
			setStatus(SC_FOUND);
		}

		@Override
		public void sendError(int status) {
			setStatus(status);
		}

		@Override
		public void sendError(int status, String message) {
			setStatus(status);
		}

	}

}
