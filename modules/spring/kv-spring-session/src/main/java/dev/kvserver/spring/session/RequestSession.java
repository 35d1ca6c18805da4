package dev.kvserver.spring.session;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.spring.boot.internal.web.UnavailableRequests;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * The session of a servlet request, across all of its dispatches. Thread-safe.
 * <p>
 * A request owns its session until a dispatch ends or, if it is asynchronous, until it
 * completes. Nothing tells whether a dispatch to an error page will follow, so that
 * dispatch takes the session back.
 */
final class RequestSession {

	private static final Logger logger = LoggerFactory.getLogger(RequestSession.class);

	private static final String ATTRIBUTE = RequestSession.class.getName();

	private final HttpSessions sessions;

	private final HttpSessionIdResolver ids;

	/**
	 * Keeps the thread of an asynchronous request away from the session and the headers
	 * while Spring Session saves at the end of a dispatch. It is not held for listeners.
	 */
	private final ReentrantLock lock = new ReentrantLock();

	/** The latest dispatch, as it has reached the filter. */
	private volatile Dispatch dispatch;

	/**
	 * The number of running dispatches, of which that to an error page can be nested. The
	 * container never runs them concurrently.
	 */
	private int depth;

	private volatile @Nullable Current current;

	/** A new session whose beginning this request tells the listeners. */
	private volatile @Nullable KvSession claimed;

	private volatile @Nullable String changedRequestedId;

	private volatile boolean hasNewId;

	private volatile boolean bodyHasBegun;

	private volatile boolean commitHasFailed;

	private RequestSession(HttpSessions sessions, HttpSessionIdResolver ids, Dispatch dispatch) {
		this.sessions = sessions;
		this.ids = ids;
		this.dispatch = dispatch;
	}

	/** Returns {@code null} unless the request has passed the filter. */
	static @Nullable RequestSession of(ServletRequest request) {
		return (RequestSession) request.getAttribute(ATTRIBUTE);
	}

	static RequestSession beginDispatch(HttpSessions sessions, HttpSessionIdResolver ids, HttpServletRequest request,
			HttpServletResponse response) {
		RequestSession session = of(request);
		if (session == null) {
			session = new RequestSession(sessions, ids, new Dispatch(request, response));
			request.setAttribute(ATTRIBUTE, session);
		}
		else {
			session.dispatch = new Dispatch(request, response);
			Current current = session.current;
			if (current != null) {
				current.view().attach(session);
			}
		}
		session.depth++;
		return session;
	}

	void holdUntilDispatchEnds() {
		this.lock.lock();
	}

	void endDispatch() {
		this.lock.unlock();
		this.depth--;
		if (this.depth == 0) {
			if (this.dispatch.request().isAsyncStarted()) {
				this.dispatch.request().getAsyncContext().addListener(new Completion());
			}
			else {
				release();
			}
		}
	}

	@Nullable HttpSession current() {
		Current current = this.current;
		return (current != null) ? current.view() : null;
	}

	boolean usesCookie() {
		return this.ids instanceof CookieHttpSessionIdResolver;
	}

	boolean hasCookie() {
		return usesCookie() && !this.ids.resolveSessionIds(this.dispatch.request()).isEmpty();
	}

	/** Returns the new id of the session that the client has asked for, if it has one. */
	@Nullable String changedRequestedId() {
		return this.changedRequestedId;
	}

	/** Makes the session that Spring Session finds or creates the current one. */
	@Nullable HttpSession open(DispatcherType type, Supplier<@Nullable Opened> lookup) {
		Current opened;
		this.lock.lock();
		try {
			if (this.current != null) {
				return current();
			}
			Opened found = lookup.get();
			if (found == null) {
				return null;
			}
			boolean created = found.adapter().isNew();
			opened = new Current(found.adapter(), found.session(),
					KvHttpSession.ofRequest(this.sessions, found.session(), this, created), created);
			this.current = opened;
			if (created) {
				noteNewId(type);
			}
		}
		finally {
			this.lock.unlock();
		}
		if (opened.created()) {
			this.sessions.listeners().created(opened.view());
		}
		return opened.view();
	}

	void claimCreation(KvSession session) {
		this.sessions.claimCreation(session.getId());
		this.claimed = session;
	}

	String changeId(DispatcherType type) {
		Current current;
		String former;
		String id;
		this.lock.lock();
		try {
			current = this.current;
			if (current == null || !current.view().isValid()) {
				throw new IllegalStateException("The session cannot get a new id, since it has been invalidated");
			}
			KvSession session = current.session();
			former = session.getId();
			id = session.changeSessionId();
			// The other instances will hear of the id under which it is first stored.
			if (!session.isStored() && this.claimed != null && this.sessions.withdrawCreation(former)) {
				this.sessions.claimCreation(id);
			}
			if (!current.created()) {
				this.changedRequestedId = id;
			}
			noteNewId(type);
		}
		finally {
			this.lock.unlock();
		}
		this.sessions.listeners().idChanged(current.view(), former);
		return id;
	}

	void beginBody() {
		this.bodyHasBegun = true;
	}

	/**
	 * Spring Session only acts once, when it expects the buffer to be full. The container
	 * can hold more, so a page can still create a session after that.
	 * <p>
	 * During an include, Tomcat ignores the headers that come through any wrapper, even
	 * that of an earlier filter.
	 */
	private void noteNewId(DispatcherType type) {
		this.hasNewId = true;
		if (type == DispatcherType.INCLUDE) {
			HttpServletResponse response = this.dispatch.response();
			while (response instanceof HttpServletResponseWrapper wrapper) {
				response = (HttpServletResponse) wrapper.getResponse();
			}
			sendNewId(response);
		}
		else if (this.bodyHasBegun) {
			sendNewId();
		}
	}

	/** Adds a new id to the response. The resolver does not add a cookie twice. */
	void sendNewId() {
		sendNewId(this.dispatch.response());
	}

	private void sendNewId(HttpServletResponse response) {
		this.lock.lock();
		try {
			Current current = this.current;
			if (this.hasNewId && current != null && current.view().isValid()) {
				this.ids.setSessionId(this.dispatch.request(), response, current.session().getId());
				this.hasNewId = false;
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	/** Saves the session, and adds a new id to the response. */
	void commit() {
		this.lock.lock();
		try {
			Current current = this.current;
			if (current != null && current.view().isValid()) {
				this.sessions.repository().save(current.session());
				sendNewId();
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Commits where an exception would reach no error page, and could leave the request
	 * open. It does not try again after a failure, which could take as long again.
	 */
	void commitOrFailResponse() {
		if (this.commitHasFailed) {
			return;
		}
		try {
			commit();
		}
		catch (RuntimeException ex) {
			this.commitHasFailed = true;
			logger.error("The session of a request was not saved", ex);
			HttpServletResponse response = this.dispatch.response();
			if (!response.isCommitted()) {
				response.reset();
				if (CallFailures.isUnavailableOrFull(ex)) {
					response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
					UnavailableRequests.HEADERS.forEach(response::setHeader);
				}
				else {
					response.setStatus(HttpServletResponse.SC_INTERNAL_SERVER_ERROR);
				}
			}
		}
	}

	/** Deletes the current session, which stays current while the listeners run. */
	void invalidate() {
		Current current = this.current;
		if (current != null) {
			try {
				this.sessions.end(current.view(), () -> delete(current));
			}
			finally {
				endIfNeverStored(current);
				this.current = null;
			}
		}
	}

	private boolean delete(Current current) {
		this.lock.lock();
		try {
			// Spring Session's request of another dispatch may have cached the session.
			this.dispatch.request().setAttribute(SessionRepositoryFilter.INVALID_SESSION_ID_ATTR, "true");
			return RepositoryCall.deletes(current.adapter()::invalidate);
		}
		finally {
			this.lock.unlock();
		}
	}

	private void release() {
		Current current = this.current;
		if (current != null) {
			endIfNeverStored(current);
			current.view().detach();
			// Another thread may have changed the session since its last save.
			if (current.session().isStored() && current.session().hasAssignments()) {
				commitOrFailResponse();
			}
		}
	}

	/** No event will tell the listeners about the end of a session that was not saved. */
	private void endIfNeverStored(Current current) {
		boolean wasClaimed = this.claimed != null;
		this.claimed = null;
		if (wasClaimed && !current.session().isStored() && this.sessions.withdrawCreation(current.session().getId())) {
			KvHttpSession.ofEnd(this.sessions, current.session()).reportEnd();
		}
	}

	/**
	 * What Spring Session has found or created.
	 *
	 * @param adapter its {@code HttpSession}
	 * @param session the session behind the adapter
	 */
	record Opened(HttpSession adapter, KvSession session) {
	}

	private record Current(HttpSession adapter, KvSession session, KvHttpSession view, boolean created) {
	}

	private record Dispatch(HttpServletRequest request, HttpServletResponse response) {
	}

	/**
	 * Follows the application's listeners, so it also saves their changes, and those of a
	 * request that the container completes.
	 */
	private final class Completion implements AsyncListener {

		@Override
		public void onComplete(AsyncEvent event) {
			Current current = RequestSession.this.current;
			// A later dispatch may have released the session.
			if (current != null && current.view().isAttached()) {
				commitOrFailResponse();
				release();
			}
		}

		@Override
		public void onTimeout(AsyncEvent event) {
		}

		@Override
		public void onError(AsyncEvent event) {
		}

		@Override
		public void onStartAsync(AsyncEvent event) {
		}

	}

}
