package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import org.jspecify.annotations.Nullable;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.FlushMode;

/**
 * The sessions of a servlet application. Thread-safe. The methods block, and fail with
 * the exceptions of {@link KvClient}. Saving a session that was deleted or has expired
 * has no effect. If the outcome of a save is unknown, further saves of that object fail,
 * too, and the session has to be read again.
 */
public final class KvSessionRepository implements FindByIndexNameSessionRepository<KvSession> {

	private final SessionStore store;

	private final FlushMode flushMode;

	KvSessionRepository(SessionStore store, FlushMode flushMode) {
		this.store = store;
		this.flushMode = flushMode;
	}

	@Override
	public KvSession createSession() {
		KvSession session = KvSession.create(this.store, this.flushMode);
		if (this.flushMode == FlushMode.IMMEDIATE) {
			save(session);
		}
		return session;
	}

	@Override
	public void save(KvSession session) {
		await(session.save());
	}

	@Override
	public @Nullable KvSession findById(String id) {
		FailedReads.rethrow();
		try {
			StoredSession stored = await(this.store.find(id));
			return (stored != null) ? new KvSession(this.store, stored, this.flushMode) : null;
		}
		catch (KvException ex) {
			FailedReads.remember(ex);
			throw ex;
		}
	}

	@Override
	public void deleteById(String id) {
		await(this.store.delete(id));
	}

	@Override
	public Map<String, KvSession> findByIndexNameAndIndexValue(String name, String value) {
		Map<String, KvSession> sessions = new HashMap<>();
		for (StoredSession stored : await(this.store.findByIndex(name, value))) {
			sessions.put(stored.content().id(), new KvSession(this.store, stored, this.flushMode));
		}
		return sessions;
	}

	/** Needs no limit, since each request to the store has the client's timeout. */
	static <T> T await(CompletableFuture<T> result) {
		return KvStore.await(result, Duration.ofNanos(Long.MAX_VALUE));
	}

}
