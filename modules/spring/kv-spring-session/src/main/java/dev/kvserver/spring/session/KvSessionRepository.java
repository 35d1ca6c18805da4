package dev.kvserver.spring.session;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.KvClient;
import org.jspecify.annotations.Nullable;

import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.FlushMode;

/**
 * The sessions of a servlet application. Thread-safe. The methods block, and fail with
 * the exceptions of {@link KvClient}. Saving a session that was deleted or has expired
 * has no effect. If the outcome of a save cannot be determined, further saves of that
 * object fail, too, and the session has to be read again. If saving a web request's
 * session fails because the store is unavailable, later saves in that request are not
 * attempted. They rethrow the failure, unless the response already has a status of 500 or
 * above.
 */
public class KvSessionRepository implements FindByIndexNameSessionRepository<KvSession> {

	private final SessionStore store;

	private final FlushMode flushMode;

	KvSessionRepository(SessionStore store, FlushMode flushMode) {
		this.store = store;
		this.flushMode = flushMode;
	}

	@Override
	public KvSession createSession() {
		KvSession session = KvSession.create(this.store, this.flushMode);
		RepositoryCall.current().created(session);
		if (this.flushMode == FlushMode.IMMEDIATE) {
			save(session);
		}
		return session;
	}

	@Override
	public void save(KvSession session) {
		if (session.isUnchangedActuatorRead()) {
			// The Actuator must respond even if the store accepts no writes.
			var unused = session.save();
		}
		else {
			FailedSaves.attempt(session, () -> await(session::save));
		}
	}

	@Override
	public @Nullable KvSession findById(String id) {
		FailedReads.rethrow();
		boolean actuator = FailedReads.isActuatorRequest();
		try {
			StoredSession stored = await(() -> actuator ? briefly(this.store.find(id)) : this.store.find(id));
			KvSession session = (stored != null) ? new KvSession(this.store, stored, this.flushMode) : null;
			if (session != null) {
				RepositoryCall.current().found(session);
				if (actuator) {
					session.markAsReadByActuator();
				}
			}
			return session;
		}
		catch (KvException ex) {
			FailedReads.remember(ex);
			throw ex;
		}
	}

	private static <T extends @Nullable Object> CompletableFuture<T> briefly(CompletableFuture<T> read) {
		CompletableFuture<T> limited = read.copy();
		CompletableFuture
			.delayedExecutor(ActuatorPaths.SESSION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, DaemonThreads.ASYNC)
			.execute(() -> limited.completeExceptionally(new KvTimeoutException("The session was not read in time")));
		return limited;
	}

	@Override
	public void deleteById(String id) {
		if (await(() -> this.store.delete(id))) {
			RepositoryCall.current().deleted();
		}
	}

	@Override
	public Map<String, KvSession> findByIndexNameAndIndexValue(String name, String value) {
		Map<String, KvSession> sessions = new HashMap<>();
		for (StoredSession stored : await(() -> this.store.findByIndex(name, value))) {
			sessions.put(stored.content().id(), new KvSession(this.store, stored, this.flushMode));
		}
		return sessions;
	}

	/**
	 * Waits on a copy of the future, since an interrupt must not cancel an operation that
	 * later writes are waiting for.
	 */
	static <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> operation) {
		return BlockingCall.run(() -> operation.get().copy());
	}

}
