package dev.kvserver.spring.session;

import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.Session;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/**
 * Publishes Spring Session's events for the sessions of all instances.
 * <p>
 * A watch of all changes would send each write to each instance. This one only has
 * deletions, with the previous values. A new session is announced by deleting a copy of
 * it. A session has expired if the key of its lease is deleted in the same revision.
 */
final class SessionEvents implements KvWatchListener {

	private static final Logger logger = LoggerFactory.getLogger(SessionEvents.class);

	private final SessionStore store;

	private final ApplicationEventPublisher publisher;

	SessionEvents(SessionStore store, ApplicationEventPublisher publisher) {
		this.store = store;
		this.publisher = publisher;
	}

	KvWatch watch() {
		KvWatchRequest deletions = KvWatchRequest.prefix(this.store.keys().prefix()).onlyDeletes().previousValues();
		return this.store.client().background().watch(deletions, this);
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		events.stream()
			.collect(Collectors.groupingBy(KvEvent::revision, TreeMap::new, Collectors.toList()))
			.values()
			.forEach(this::publishRevision);
	}

	private void publishRevision(List<KvEvent> deletions) {
		SessionKeys keys = this.store.keys();
		boolean expired = deletions.stream().anyMatch((event) -> event.keyText().startsWith(keys.leasePrefix()));
		publish(deletions, keys.announcementPrefix(), SessionCreatedEvent::new);
		publish(deletions, keys.dataPrefix(), expired ? SessionExpiredEvent::new : SessionDeletedEvent::new);
	}

	private void publish(List<KvEvent> deletions, String prefix,
			BiFunction<Object, Session, AbstractSessionEvent> event) {
		for (KvEvent deletion : deletions) {
			try {
				StoredSession stored = deletion.keyText().startsWith(prefix) ? this.store.decode(deletion.previous())
						: null;
				if (stored != null) {
					this.publisher.publishEvent(event.apply(this, new KvSession(this.store, stored, null)));
				}
			}
			catch (UnsupportedFormatException ex) {
				logger.error("An event of a session is not published. {}", ex.problem());
			}
			catch (RuntimeException ex) {
				logger.error("A listener of sessions has failed", ex);
			}
		}
	}

	@Override
	public long onCompacted(long compactRevision) {
		logger.warn("Events of sessions may be missing, since the history before revision {} is gone", compactRevision);
		return compactRevision;
	}

	@Override
	public void onFailed(RuntimeException cause) {
		logger.error("No more events of sessions are published. The client must be allowed to read the keys below {}",
				this.store.keys().prefix(), cause);
	}

}
