package dev.kvserver.spring.session;

import java.util.Objects;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;

/**
 * The request that the application gets in one dispatch. It wraps that of Spring Session.
 */
final class SessionRequest extends HttpServletRequestWrapper {

	private final HttpServletResponse response;

	private final RequestSession session;

	private final Lookup lookup = new Lookup();

	private volatile @Nullable SessionAsyncContext async;

	SessionRequest(HttpServletRequest request, HttpServletResponse response, RequestSession session) {
		super(request);
		this.response = response;
		this.session = session;
	}

	@Override
	public @Nullable HttpSession getSession() {
		return getSession(true);
	}

	@Override
	public @Nullable HttpSession getSession(boolean create) {
		HttpSession current = this.session.current();
		if (current != null) {
			return current;
		}
		if (create && this.session.usesCookie() && this.response.isCommitted()) {
			HttpSession existing = getSession(false);
			if (existing == null) {
				throw tooLate("A session cannot be created", "getSession()");
			}
			return existing;
		}
		return this.session.open(getDispatcherType(), () -> {
			HttpSession adapter = this.lookup.observe(() -> super.getSession(create));
			return (adapter != null)
					? new RequestSession.Opened(adapter, Objects.requireNonNull(this.lookup.latest, "the session"))
					: null;
		});
	}

	@Override
	public String changeSessionId() {
		if (getSession(false) == null) {
			return super.changeSessionId();
		}
		if (this.response.isCommitted()) {
			throw tooLate("The session cannot get a new id", "changeSessionId()");
		}
		return this.session.changeId(getDispatcherType());
	}

	private static IllegalStateException tooLate(String problem, String method) {
		return new IllegalStateException(problem + ", since the response has been committed, and the client would not "
				+ "learn the id. Call " + method + " before you redirect, forward, flush or send an error");
	}

	@Override
	public @Nullable String getRequestedSessionId() {
		String changed = this.session.changedRequestedId();
		return (changed != null) ? changed : this.lookup.<@Nullable String>observe(super::getRequestedSessionId);
	}

	@Override
	public boolean isRequestedSessionIdValid() {
		return this.session.changedRequestedId() != null || this.lookup.observe(super::isRequestedSessionIdValid);
	}

	@Override
	public boolean isRequestedSessionIdFromCookie() {
		return this.session.hasCookie();
	}

	@Override
	public AsyncContext startAsync() {
		return wrap(super.startAsync());
	}

	@Override
	public AsyncContext startAsync(ServletRequest request, ServletResponse response) {
		return wrap(super.startAsync(request, response));
	}

	@Override
	public AsyncContext getAsyncContext() {
		AsyncContext known = this.async;
		// The container fails if the request is not asynchronous.
		AsyncContext context = super.getAsyncContext();
		return (known != null) ? known : context;
	}

	private AsyncContext wrap(AsyncContext context) {
		SessionAsyncContext wrapped = (context instanceof SessionAsyncContext ofEarlierDispatch) ? ofEarlierDispatch
				: new SessionAsyncContext(context, this, this.response, this.session);
		this.async = wrapped;
		return wrapped;
	}

	/**
	 * Remembers the session that Spring Session has read or created last. It may read it
	 * for another question, before the application asks for it.
	 */
	private final class Lookup extends RepositoryCall {

		private volatile @Nullable KvSession latest;

		@Override
		void created(KvSession created) {
			this.latest = created;
			SessionRequest.this.session.claimCreation(created);
		}

		@Override
		void found(KvSession found) {
			this.latest = found;
		}

	}

}
