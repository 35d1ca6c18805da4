package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Enumeration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code HttpSession} that an application gets. It calls listeners in Tomcat's order.
 * Two objects are equal if they stand for the same session with the same id. Thread-safe.
 */
final class KvHttpSession implements HttpSession {

	private static final Logger logger = LoggerFactory.getLogger(KvHttpSession.class);

	private static final String GONE = "The session that was kept has ended, or a later request has changed its id, "
			+ "as a login does. Keep it again in an HttpSessionIdListener, or find the sessions of a user with "
			+ "KvSessionRepository.findByPrincipalName";

	private final HttpSessions sessions;

	private final KvSession session;

	private final boolean created;

	private final AtomicReference<State> state;

	private volatile Mode mode;

	/** The request that owns the session. A kept session must not retain it. */
	private volatile @Nullable RequestSession request;

	private KvHttpSession(HttpSessions sessions, KvSession session, Mode mode, State state, boolean created) {
		this.sessions = sessions;
		this.session = session;
		this.mode = mode;
		this.state = new AtomicReference<>(state);
		this.created = created;
	}

	static KvHttpSession ofRequest(HttpSessions sessions, KvSession session, RequestSession request, boolean created) {
		KvHttpSession view = new KvHttpSession(sessions, session, Mode.OWNED, State.VALID, created);
		view.request = request;
		return view;
	}

	/** Returns the view for the listeners of a session that this thread ends. */
	static KvHttpSession ofEnd(HttpSessions sessions, KvSession session) {
		return new KvHttpSession(sessions, session, Mode.OWNED, State.ENDING, false);
	}

	/** Returns the view for an event that has come from the store. */
	static KvHttpSession ofEvent(HttpSessions sessions, KvSession session, boolean created) {
		return new KvHttpSession(sessions, session.copy(), Mode.COPY, created ? State.VALID : State.ENDING, created);
	}

	void attach(RequestSession request) {
		this.request = request;
		this.mode = Mode.OWNED;
	}

	void detach() {
		this.mode = Mode.KEPT;
		this.request = null;
	}

	boolean isAttached() {
		return this.request != null;
	}

	boolean isValid() {
		return this.state.get() == State.VALID;
	}

	@Override
	public String getId() {
		return this.session.getId();
	}

	@Override
	public ServletContext getServletContext() {
		return this.sessions.servletContext();
	}

	@Override
	public long getCreationTime() {
		return current().getCreationTime().toEpochMilli();
	}

	@Override
	public long getLastAccessedTime() {
		KvSession current = current();
		return (isAttached() ? current.getLastAccessedTime() : current.latestAccess()).toEpochMilli();
	}

	@Override
	public boolean isNew() {
		current();
		return this.created && this.mode != Mode.KEPT;
	}

	@Override
	public int getMaxInactiveInterval() {
		KvSession stored = (this.mode == Mode.KEPT) ? find() : null;
		long seconds = ((stored != null) ? stored : this.session).getMaxInactiveInterval().toSeconds();
		return Math.clamp(seconds, Integer.MIN_VALUE, Integer.MAX_VALUE);
	}

	@Override
	public void setMaxInactiveInterval(int seconds) {
		if (seconds == 0) {
			throw new IllegalArgumentException("A timeout of 0 means no limit to a servlet container, but ends a "
					+ "session of Spring Session at once. Pass -1 for no limit, or call invalidate()");
		}
		KvSession current = (this.mode == Mode.KEPT && isValid()) ? findOrThrow() : this.session;
		current.setMaxInactiveInterval(Duration.ofSeconds(seconds));
		saveIfKept(current);
	}

	@Override
	public @Nullable Object getAttribute(@Nullable String name) {
		KvSession current = current();
		return (name != null) ? current.getAttribute(name) : null;
	}

	@Override
	public Enumeration<String> getAttributeNames() {
		return Collections.enumeration(current().getAttributeNames());
	}

	@Override
	public void setAttribute(@Nullable String name, @Nullable Object value) {
		if (name == null) {
			throw new IllegalArgumentException("The name of a session attribute must not be null");
		}
		change(name, value);
	}

	@Override
	public void removeAttribute(@Nullable String name) {
		if (name != null) {
			change(name, null);
		}
		else {
			current();
		}
	}

	private void change(String name, @Nullable Object value) {
		KvSession current = current();
		Object former = current.getAttribute(name);
		if (value != former && value instanceof HttpSessionBindingListener bound) {
			ServletListeners.call(bound, (it) -> it.valueBound(new HttpSessionBindingEvent(this, name, value)));
		}
		current.setAttribute(name, value);
		saveIfKept(current);
		if (value != former && former instanceof HttpSessionBindingListener unbound) {
			HttpSessionBindingEvent event = new HttpSessionBindingEvent(this, name, former);
			// Tomcat passes on the exception for a removal, but not for a replacement.
			if (value == null) {
				unbound.valueUnbound(event);
			}
			else {
				ServletListeners.call(unbound, (it) -> it.valueUnbound(event));
			}
		}
		// What a listener removes from an ending copy is missing from the final report.
		if (this.mode != Mode.COPY || !isValid()) {
			this.sessions.listeners().attributeChanged(this, name, former, value);
		}
	}

	@Override
	public void invalidate() {
		RequestSession owner = this.request;
		State before = this.state.compareAndExchange(State.VALID, State.ENDING);
		if (before != State.VALID) {
			// A listener may invalidate the session whose end it hears.
			requireNotEnded(before);
			return;
		}
		State after = (owner != null) ? State.ENDED : State.VALID;
		try {
			if (owner != null) {
				owner.invalidate();
			}
			else {
				invalidateInStore();
				after = State.ENDED;
			}
		}
		finally {
			this.state.set(after);
			this.request = null;
		}
	}

	/**
	 * Tells the listeners that the session has ended. As in Tomcat, they can still use it
	 * in {@code sessionDestroyed}, but not when its attributes are reported as removed.
	 */
	void reportEnd() {
		ServletListeners listeners = this.sessions.listeners();
		listeners.destroyed(this);
		this.state.set(State.ENDED);
		if (listeners.hearAttributes()) {
			this.session.getAttributeNames()
				.forEach((name) -> listeners.attributeChanged(this, name, this.session.getAttribute(name), null));
		}
	}

	private void invalidateInStore() {
		KvSession stored = find();
		if (stored == null) {
			// Callers tend to swallow the exception, and a user would stay logged in.
			logger.warn("A session was not invalidated. {}", GONE);
			throw new IllegalStateException(GONE);
		}
		this.sessions.end(ofEnd(this.sessions, stored),
				() -> RepositoryCall.deletes(() -> this.sessions.repository().deleteById(stored.getId())));
	}

	@Override
	public Accessor getAccessor() {
		requireNotEnded(this.state.get());
		return this::access;
	}

	private void access(Consumer<HttpSession> action) {
		if (isAttached() && isValid()) {
			action.accept(this);
			return;
		}
		KvSession stored = findOrThrow();
		stored.setLastAccessedTime(Instant.now());
		KvHttpSession view = new KvHttpSession(this.sessions, stored, Mode.OWNED, State.VALID, false);
		try {
			action.accept(view);
		}
		finally {
			view.detach();
			this.sessions.repository().save(stored);
		}
	}

	private KvSession current() {
		requireNotEnded(this.state.get());
		return (this.mode == Mode.KEPT) ? findOrThrow() : this.session;
	}

	private static void requireNotEnded(@Nullable State state) {
		if (state == State.ENDED) {
			throw new IllegalStateException("The session has been invalidated");
		}
	}

	private KvSession findOrThrow() {
		KvSession stored = find();
		if (stored == null) {
			throw new IllegalStateException(GONE);
		}
		return stored;
	}

	private @Nullable KvSession find() {
		return this.sessions.repository().findById(getId());
	}

	/** The request may have ended since the change began. */
	private void saveIfKept(KvSession changed) {
		if (this.mode == Mode.KEPT) {
			this.sessions.repository().save(changed);
		}
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof KvHttpSession view && getId().equals(view.getId())
				&& this.session.getCreationTime().equals(view.session.getCreationTime());
	}

	/** Leaves out the id, which can change. */
	@Override
	public int hashCode() {
		return this.session.getCreationTime().hashCode();
	}

	private enum Mode {

		/** A request or an accessor has read the session, and will save it. */
		OWNED,

		/** The owner has ended. Each call reads the store, and saves its change. */
		KEPT,

		/** An event has brought a copy, whose changes are dropped. */
		COPY

	}

	private enum State {

		VALID,

		/** The listeners can still use the session. */
		ENDING,

		ENDED

	}

}
