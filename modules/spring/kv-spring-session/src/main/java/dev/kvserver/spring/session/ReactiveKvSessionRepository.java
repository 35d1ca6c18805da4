package dev.kvserver.spring.session;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.ReactiveSessionRepository;

/**
 * The sessions of a reactive application, with the behavior of
 * {@link KvSessionRepository}. Thread-safe; no method waits for a response. Results can
 * be emitted on threads of the client. A write that has begun is not cancelled.
 */
public class ReactiveKvSessionRepository
		implements ReactiveSessionRepository<KvSession>, ReactiveFindByIndexNameSessionRepository<KvSession> {

	private final SessionStore store;

	ReactiveKvSessionRepository(SessionStore store) {
		this.store = store;
	}

	/**
	 * Creates a session on a thread that may block, since generating an id can block
	 * until the system has enough entropy.
	 */
	@Override
	public Mono<KvSession> createSession() {
		return Mono.fromSupplier(() -> KvSession.create(this.store, null))
			.subscribeOn(Schedulers.boundedElastic())
			.publishOn(Schedulers.parallel());
	}

	@Override
	public Mono<Void> save(KvSession session) {
		return Mono.defer(() -> {
			boolean awaited = !session.isUnchangedActuatorRead();
			CompletableFuture<?> saved = session.save();
			// The Actuator must respond even if the store accepts no writes.
			return awaited ? Mono.fromFuture(saved, true).then() : Mono.empty();
		});
	}

	@Override
	public Mono<KvSession> findById(String id) {
		return Mono.deferContextual(
				(context) -> Mono.fromFuture(this.store.find(id), true).map(this::session).doOnNext((session) -> {
					if (context.hasKey(ActuatorPaths.class)) {
						session.markAsReadByActuator();
					}
				}));
	}

	@Override
	public Mono<Void> deleteById(String id) {
		return Mono.fromFuture(() -> this.store.delete(id), true).then();
	}

	@Override
	public Mono<Map<String, KvSession>> findByIndexNameAndIndexValue(String name, String value) {
		return Mono.fromFuture(() -> this.store.findByIndex(name, value), true)
			.flatMapIterable((found) -> found)
			.collectMap((stored) -> stored.content().id(), this::session);
	}

	private KvSession session(StoredSession stored) {
		return new KvSession(this.store, stored, null);
	}

}
