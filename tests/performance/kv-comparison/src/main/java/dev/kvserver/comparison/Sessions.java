package dev.kvserver.comparison;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/** The workloads of sessions, in which a request reads its session once and saves it. */
@Component
class Sessions {

	static final int USERS = 5_000;

	private static final String LARGE_VALUE = Workloads.VALUE.repeat(4);

	/** The time between two clicks of a user. */
	private static final Duration CLICK_INTERVAL = Duration.ofSeconds(5);

	/** A click that is stored, and those in the next sixtieth of the default timeout. */
	private static final int PHASES = 7;

	private final SessionRepository<Session> repository;

	/** The sessions of the current row. */
	private final AtomicReferenceArray<String> ids = new AtomicReferenceArray<>(USERS);

	private final AtomicLong clicks = new AtomicLong();

	private volatile Instant lastLogin = Instant.EPOCH;

	@SuppressWarnings("unchecked") // only saves the repository's own sessions
	Sessions(SessionRepository<?> repository) {
		this.repository = (SessionRepository<Session>) repository;
	}

	/** Creates the session that {@link #change} needs. */
	void create(int user) {
		Session session = this.repository.createSession();
		session.setAttribute("profile", Workloads.VALUE);
		session.setAttribute("visits", 0);
		this.repository.save(session);
		this.ids.set(user, session.getId());
	}

	void change(int user) {
		Session session = find(this.ids.get(user), Instant.now());
		String profile = session.getRequiredAttribute("profile");
		session.setAttribute("visits", profile.length() + session.<Integer>getRequiredAttribute("visits"));
		this.repository.save(session);
	}

	/** Creates the large session with a login that {@link #click} needs. */
	void logIn(int user) {
		Session session = this.repository.createSession();
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "user" + user);
		session.setAttribute("profile", LARGE_VALUE);
		this.repository.save(session);
		this.ids.set(user, session.getId());
		this.lastLogin = Instant.now();
	}

	/**
	 * Only reads a session. The users take turns, and the clock advances with their
	 * requests, however fast those are. After the first round, the users pause for
	 * different times. Otherwise, a write that a product makes for every few requests
	 * would fall into one run for all of them.
	 */
	void click() {
		long number = this.clicks.getAndIncrement();
		int user = (int) (number % USERS);
		long round = number / USERS;
		long pause = (round > 0) ? user % PHASES : 0;
		Instant time = this.lastLogin.plus(CLICK_INTERVAL.multipliedBy(1 + round + pause));
		Session session = find(this.ids.get(user), time);
		session.getRequiredAttribute("profile");
		this.repository.save(session);
	}

	/** Makes the changes of Spring Security for a form, a login and a logout. */
	void visit() {
		Session form = this.repository.createSession();
		form.setAttribute("token", UUID.randomUUID().toString());
		this.repository.save(form);
		Session login = find(form.getId(), Instant.now());
		login.getRequiredAttribute("token");
		String id = login.changeSessionId();
		login.removeAttribute("token");
		login.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, UUID.randomUUID().toString());
		login.setAttribute("profile", Workloads.VALUE);
		this.repository.save(login);
		find(id, Instant.now()).getRequiredAttribute("profile");
		this.repository.deleteById(id);
	}

	private Session find(String id, Instant time) {
		Session session = requireNonNull(this.repository.findById(id));
		session.setLastAccessedTime(time);
		return session;
	}

}
