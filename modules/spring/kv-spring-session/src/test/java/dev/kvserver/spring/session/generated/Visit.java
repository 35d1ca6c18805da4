package dev.kvserver.spring.session.generated;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;

import dev.kvserver.spring.session.generated.Program.Step;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one request, through all of its dispatches, and on one thread at a
 * time. It skips a step that the state of the response rules out.
 */
final class Visit {

	private final Iterator<Step> steps;

	private final Trace trace;

	private final Site site;

	private final SessionSteps sessionSteps;

	private volatile @Nullable HttpSession used;

	private volatile @Nullable HttpSession kept;

	private boolean foundSession;

	private boolean invalidated;

	Visit(List<Step> steps, Trace trace, Site site, long earlierAccessMillis) {
		this.steps = steps.iterator();
		this.trace = trace;
		this.site = site;
		this.sessionSteps = new SessionSteps(trace, site, earlierAccessMillis);
	}

	boolean hadSession() {
		return this.used != null;
	}

	@Nullable HttpSession kept() {
		return this.kept;
	}

	/**
	 * Runs the steps on a session that was kept.
	 * @param refused whether the control has to refuse them as the store does
	 */
	void runOutside(HttpSession session, boolean refused) {
		this.steps.forEachRemaining((step) -> {
			boolean skipped = switch (step.op()) {
				// Allowed: an attribute is a copy, which no request is there to save.
				case CHANGE_IN_PLACE, SET_AGAIN, ZERO_TIMEOUT -> true;
				// Allowed: this throws, too, if the id is gone, since it may have
				// changed.
				case TIMEOUT, NO_TIMEOUT -> refused || SessionSteps.hasEnded(session);
				default -> !step.op().usesOnlyASession();
			};
			if (!skipped) {
				ScopedValue.where(Trace.CURRENT, this.trace).run(() -> attempt(step, () -> {
					if (refused) {
						throw new IllegalStateException();
					}
					return this.sessionSteps.run(step, session);
				}));
			}
		});
	}

	void serve(HttpServletRequest request, HttpServletResponse response) throws IOException, ServletException {
		serve(new Dispatch(request, response, null));
	}

	/** Returns whether the request has been handed to another thread or dispatch. */
	private boolean serve(Dispatch dispatch) throws IOException, ServletException {
		while (this.steps.hasNext()) {
			Step step = this.steps.next();
			if (step.op().compareTo(Op.WRITE_LITTLE) >= 0) {
				if (respond(step.op(), dispatch)) {
					return true;
				}
			}
			else if (step.op().compareTo(Op.CREATE) >= 0) {
				ScopedValue.where(Trace.CURRENT, this.trace)
					.run(() -> attempt(step, () -> useRequest(step, dispatch.request(), dispatch.response())));
			}
		}
		return false;
	}

	private void attempt(Step step, Callable<@Nullable Object> action) {
		this.trace.beginStep();
		try {
			Object observed = action.call();
			if (observed != null) {
				this.trace.add(step + ": " + observed);
			}
		}
		catch (Exception ex) {
			this.trace.add(step + " throws " + ex.getClass().getSimpleName());
		}
	}

	private @Nullable Object useRequest(Step step, HttpServletRequest request, HttpServletResponse response) {
		// Allowed: a new session or id is refused when the response is committed.
		boolean refuses = this.site.isControl() && response.isCommitted();
		HttpSession existing = request.getSession(false);
		if (this.used == null && existing != null) {
			this.used = existing;
			this.foundSession = true;
		}
		if (refuses && (step.op() == Op.CHANGE_ID || (existing == null && createsSession(step.op())))) {
			throw new IllegalStateException();
		}
		return switch (step.op()) {
			case FIND -> this.trace.alias((existing != null) ? existing.getId() : null);
			case USE_AGAIN -> (this.used != null) ? String.valueOf(this.used.getAttribute(step.attribute())) : null;
			case CHANGE_ID -> this.trace.alias(request.changeSessionId());
			case REQUESTED_ID -> describeRequestedId(request);
			default -> useSession(step, request.getSession());
		};
	}

	private static boolean createsSession(Op op) {
		return op == Op.CREATE || op == Op.KEEP || op.usesOnlyASession();
	}

	private @Nullable Object useSession(Step step, HttpSession session) {
		this.used = session;
		this.kept = (step.op() == Op.KEEP) ? session : this.kept;
		this.invalidated |= step.op() == Op.INVALIDATE;
		return step.op().usesOnlyASession() ? this.sessionSteps.run(step, session) : null;
	}

	private String describeRequestedId(HttpServletRequest request) {
		// Allowed: the id stays valid until the request ends. Only Tomcat's client then
		// keeps the cookie, whose id would become valid again with a new id.
		if (this.invalidated || (this.site.isControl() && !this.foundSession) || !request.isRequestedSessionIdValid()) {
			return "not valid";
		}
		return "%s cookie=%s url=%s".formatted(this.trace.alias(request.getRequestedSessionId()),
				request.isRequestedSessionIdFromCookie(), request.isRequestedSessionIdFromURL());
	}

	/** Returns whether the current dispatch ends with this step. */
	private boolean respond(Op op, Dispatch dispatch) throws IOException, ServletException {
		HttpServletRequest request = dispatch.request();
		HttpServletResponse response = dispatch.response();
		switch (op) {
			case WRITE_LITTLE -> response.getWriter().print("text");
			// This is more than the buffer's size, but does not yet commit the response.
			case WRITE_MUCH -> response.getWriter().print("x".repeat(9000));
			case FLUSH -> response.flushBuffer();
			case CLOSE -> {
				// Tomcat completes an asynchronous request whose response is closed.
				if (dispatch.async() == null) {
					response.getWriter().close();
				}
			}
			case INCLUDE -> {
				if (dispatch.async() == null) {
					request.getRequestDispatcher("/included").include(request, response);
				}
			}
			case RETURN -> {
				return dispatch.isNested();
			}
			case DISPATCH -> {
				if (dispatch.async() != null) {
					dispatch.async().dispatch();
					return true;
				}
			}
			case START_ASYNC, START_ASYNC_WITH_WRAPPERS -> {
				if (dispatch.isPlain() && !response.isCommitted()) {
					AsyncContext async = (op == Op.START_ASYNC) ? request.startAsync()
							: request.startAsync(request, response);
					async.start(() -> serveAsync(async));
					return true;
				}
			}
			default -> {
				return !response.isCommitted() && dispatch.async() == null
						&& request.getDispatcherType() != DispatcherType.INCLUDE && replaceResponse(op, dispatch);
			}
		}
		return false;
	}

	private boolean replaceResponse(Op op, Dispatch dispatch) throws IOException, ServletException {
		HttpServletRequest request = dispatch.request();
		HttpServletResponse response = dispatch.response();
		switch (op) {
			case REDIRECT -> response.sendRedirect("/next");
			case REDIRECT_WITH_STATUS -> response.sendRedirect("/next", HttpServletResponse.SC_SEE_OTHER);
			case FORWARD -> request.getRequestDispatcher("/forwarded").forward(request, response);
			case FORWARD_BY_NAME ->
				request.getServletContext().getNamedDispatcher("program").forward(request, response);
			default -> {
				if (dispatch.isPlain()) {
					if (op == Op.THROW) {
						throw new PlannedFailure();
					}
					response.sendError(HttpServletResponse.SC_CONFLICT);
					return true;
				}
			}
		}
		return false;
	}

	private void serveAsync(AsyncContext async) {
		try {
			if (serve(new Dispatch((HttpServletRequest) async.getRequest(), (HttpServletResponse) async.getResponse(),
					async))) {
				return;
			}
		}
		catch (IOException | ServletException | RuntimeException ex) {
			this.trace.add("The other thread fails with " + ex);
		}
		async.complete();
	}

	private record Dispatch(HttpServletRequest request, HttpServletResponse response, @Nullable AsyncContext async) {

		boolean isNested() {
			DispatcherType type = this.request.getDispatcherType();
			return type == DispatcherType.FORWARD || type == DispatcherType.INCLUDE;
		}

		boolean isPlain() {
			return this.async == null && !isNested() && this.request.getDispatcherType() != DispatcherType.ERROR;
		}

	}

}
