package dev.kvserver.spring.session;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import jakarta.servlet.ServletContext;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDestroyedEvent;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.util.function.SingletonSupplier;

/**
 * What the {@link KvHttpSession}s of an application share. Thread-safe.
 * <p>
 * The listeners of each instance hear once that a session begins, and once that it ends.
 * The request that causes this calls those of its own instance, and the others follow
 * {@link SessionEvents}. That event also reaches the request's instance, so the request
 * <em>claims</em> it before it writes. The claim is not stored, so instances of other
 * releases see no difference.
 */
final class HttpSessions implements SmartInitializingSingleton {

	private final KvSessionRepository repository;

	private final HttpSessionIdResolver ids;

	private final ConfigurableApplicationContext context;

	private final Supplier<ServletContext> servletContext;

	private final Claims creations = new Claims();

	private final Claims ends = new Claims();

	private volatile ServletListeners listeners = new ServletListeners(List.of());

	HttpSessions(KvSessionRepository repository, HttpSessionIdResolver ids, ConfigurableApplicationContext context) {
		this.repository = repository;
		this.ids = ids;
		this.context = context;
		this.servletContext = SingletonSupplier.of(() -> context.getBean(ServletContext.class));
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.listeners = new ServletListeners(ServletListeners.find(this.context));
		this.context.addApplicationListener(new StoreEvents());
	}

	KvSessionRepository repository() {
		return this.repository;
	}

	HttpSessionIdResolver ids() {
		return this.ids;
	}

	ServletContext servletContext() {
		return this.servletContext.get();
	}

	ServletListeners listeners() {
		return this.listeners;
	}

	void claimCreation(String id) {
		if (this.listeners.hearCreation()) {
			this.creations.add(id);
		}
	}

	/** Returns {@code false} if the session was stored, since its event has arrived. */
	boolean withdrawCreation(String id) {
		return !this.listeners.hearCreation() || this.creations.remove(id);
	}

	/**
	 * Deletes a session, and then calls the listeners, unless somebody else has been or
	 * will be the one to do so. Calling them first would repeat the call when a deletion
	 * fails, or when a visitor logs out twice.
	 * @param deletion deletes the session, and returns whether it existed
	 */
	void end(KvHttpSession session, BooleanSupplier deletion) {
		String id = session.getId();
		boolean claimed = this.listeners.hearEnd() && this.ends.add(id);
		boolean deleted = false;
		try {
			deleted = deletion.getAsBoolean();
		}
		finally {
			// If the claim is gone, it has held back the event of another deletion.
			if (claimed && (deleted || !this.ends.remove(id))) {
				session.reportEnd();
			}
		}
	}

	/** Passes on the events that no request has claimed. */
	private final class StoreEvents implements SmartApplicationListener {

		/** {@link SessionListeners} asks this to find out which events are needed. */
		@Override
		public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
			return (type == SessionCreatedEvent.class) ? listeners().hearCreation()
					: SessionDestroyedEvent.class.isAssignableFrom(type) && listeners().hearEnd();
		}

		@Override
		public void onApplicationEvent(ApplicationEvent event) {
			if (((AbstractSessionEvent) event).getSession() instanceof KvSession session) {
				boolean created = event instanceof SessionCreatedEvent;
				if (created && !HttpSessions.this.creations.remove(session.getId())) {
					listeners().created(KvHttpSession.ofEvent(HttpSessions.this, session, true));
				}
				if (!created && !HttpSessions.this.ends.remove(session.getId())) {
					KvHttpSession.ofEvent(HttpSessions.this, session, false).reportEnd();
				}
			}
		}

		/** The exception of an earlier listener would keep the event from this one. */
		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

	}

	/**
	 * The ids whose events are on their way. The oldest are dropped at a limit, since an
	 * event that the watch has missed never takes its id out.
	 */
	private static final class Claims {

		private static final int MAX_IDS = 50_000;

		private final SequencedSet<String> ids = new LinkedHashSet<>();

		synchronized boolean add(String id) {
			if (this.ids.size() == MAX_IDS) {
				this.ids.removeFirst();
			}
			return this.ids.add(id);
		}

		synchronized boolean remove(String id) {
			return this.ids.remove(id);
		}

	}

}
