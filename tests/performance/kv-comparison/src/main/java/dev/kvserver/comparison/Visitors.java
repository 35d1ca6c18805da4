package dev.kvserver.comparison;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.KvServer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/**
 * The application's side of {@link DatabaseSessions}: users with a login and 4 KB that
 * cannot be compressed.
 */
@Component
class Visitors {

	private static final int SESSION_BYTES = 4_000;

	private static final int KEYS_OF_A_LOGIN = 3;

	private static final int STEP = 1_000;

	/** Nine tenths of the budget, which is three quarters of the store. */
	private static final double EVICTED_FROM = 0.9 * 0.75;

	private final SessionRepository<Session> sessions;

	private final ObjectProvider<KvServer> server;

	private final List<String> ids = new ArrayList<>();

	@SuppressWarnings("unchecked") // only saves the repository's own sessions
	Visitors(SessionRepository<?> sessions, ObjectProvider<KvServer> server) {
		this.sessions = (SessionRepository<Session>) sessions;
		this.server = server;
	}

	/** Returns the number of the sessions that an action has concerned. */
	long run(String action) throws Exception {
		return switch (action) {
			case "fill" -> fill();
			case "count" -> count();
			case "login" -> {
				Stream.generate(this::logIn).limit(DatabaseSessions.USERS).forEach(this.ids::add);
				yield this.ids.size();
			}
			case "click", "change" -> {
				this.ids.forEach((id) -> click(id, action.equals("change")));
				yield this.ids.size();
			}
			default -> throw new IllegalArgumentException("Unknown action: " + action);
		};
	}

	/**
	 * Adds sessions until some are evicted. A burst exceeds the number at which that
	 * begins, which is returned.
	 */
	private long fill() throws Exception {
		ExecutorService threads = Executors.newFixedThreadPool(Workloads.THREADS);
		long created = 0;
		while (count() >= created) {
			for (Future<String> login : threads.invokeAll(Collections.<Callable<String>>nCopies(STEP, this::logIn))) {
				login.get();
			}
			created += STEP;
		}
		threads.shutdown();
		RangeRequest request = Requests.prefix(ByteString.copyFromUtf8("sessions/comparison/"))
			.setCountOnly(true)
			.setReportSpace(true)
			.build();
		RangeResponse found = this.server.getObject().store().range(request).get();
		double fill = found.getSpaceReport()
			.getLimitsList()
			.stream()
			.mapToDouble((limit) -> (double) limit.getRangeBytes() / limit.getCapacityBytes())
			.max()
			.orElseThrow();
		return (long) (EVICTED_FROM / fill * found.getCount() / KEYS_OF_A_LOGIN);
	}

	private long count() {
		return this.server.getObject().status().keys() / KEYS_OF_A_LOGIN;
	}

	private String logIn() {
		byte[] content = new byte[SESSION_BYTES];
		ThreadLocalRandom.current().nextBytes(content);
		Session session = this.sessions.createSession();
		session.setAttribute("content", content);
		session.setAttribute("page", 0);
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, UUID.randomUUID().toString());
		this.sessions.save(session);
		return session.getId();
	}

	private void click(String id, boolean changing) {
		Session session = requireNonNull(this.sessions.findById(id));
		session.setLastAccessedTime(Instant.now());
		if (changing) {
			session.setAttribute("page", 1);
		}
		this.sessions.save(session);
	}

}
