package dev.kvserver.spring.session;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.runtime.RevisionPartListener;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import org.jspecify.annotations.Nullable;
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
 * A watch of all changes would send each write to each instance. So this watch only
 * receives deletions, with their previous values. A new session is announced by deleting
 * a copy of it. A session has expired or was evicted if its access key is deleted in the
 * same revision as its data key.
 * <p>
 * A revision can have more sessions than fit into the heap, so it is published in parts.
 * An access key comes before its data key, and is read from the history unless it is in
 * the same part.
 */
final class SessionEvents implements RevisionPartListener {

	private static final Logger logger = LoggerFactory.getLogger(SessionEvents.class);

	private final SessionStore store;

	private final ApplicationEventPublisher publisher;

	private final AtomicBoolean reportedChange = new AtomicBoolean();

	/** The last revision in which an access key was deleted. */
	private volatile long expiryRevision;

	SessionEvents(SessionStore store, ApplicationEventPublisher publisher) {
		this.store = store;
		this.publisher = publisher;
	}

	/** Publishes events starting at a revision, or only future events if it is 0. */
	KvWatch watch(long revision) {
		KvWatchRequest deletions = KvWatchRequest.prefix(this.store.keys().prefix()).onlyDeletes().previousValues();
		return this.store.watcher().background().watch(deletions.fromRevision(revision), this);
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		events.stream()
			.collect(Collectors.groupingBy(KvEvent::revision, TreeMap::new, Collectors.toList()))
			.values()
			.forEach(this::onPart);
	}

	@Override
	public void onPart(List<KvEvent> deletions) {
		SessionKeys keys = this.store.keys();
		long revision = deletions.get(0).revision();
		Map<String, KvEvent> accesses = new HashMap<>();
		for (KvEvent deletion : deletions) {
			if (deletion.keyText().startsWith(keys.accessPrefix())) {
				accesses.put(deletion.keyText(), deletion);
				this.expiryRevision = revision;
			}
		}
		publish(deletions, accesses, keys.announcementPrefix(), SessionCreatedEvent::new);
		publish(deletions, accesses, keys.dataPrefix(),
				(revision == this.expiryRevision) ? SessionExpiredEvent::new : SessionDeletedEvent::new);
	}

	/**
	 * Returns the access data from before the deletion. Falls back to defaults if that
	 * data is unavailable, so that the event still has the id and the attributes.
	 */
	private SessionAccess accessBefore(long revision, String key, @Nullable KvEvent deletion) {
		KvEntry entry = this.store.encryption()
			.decrypt((deletion != null) ? deletion.previous() : read(key, revision - 1));
		SessionAccess access = (entry != null) ? SessionAccess.decode(entry.key(), entry.value()) : null;
		return (access != null) ? access : new SessionAccess(this.store.now(), this.store.settings().timeout(),
				EvictionPriority.NEW, Set.of(), 0, 0);
	}

	private @Nullable KvEntry read(String key, long revision) {
		try {
			RangeResponse found = this.store.reader()
				.background()
				.range(Requests.range(Keys.of(key)).toBuilder().setRevision(revision).build());
			return (found.getKvsCount() > 0) ? KvEntry.of(found.getKvs(0)) : null;
		}
		catch (KvException ex) {
			logger.debug("The times of a session in revision {} are unknown", revision, ex);
			return null;
		}
	}

	private void publish(List<KvEvent> deletions, Map<String, KvEvent> accesses, String prefix,
			BiFunction<Object, Session, AbstractSessionEvent> event) {
		for (KvEvent deletion : deletions) {
			KvEntry data = deletion.previous();
			// The data key of a former id is empty.
			if (data == null || data.value().isEmpty() || !deletion.keyText().startsWith(prefix)) {
				continue;
			}
			try {
				String key = this.store.keys().accessPrefix() + deletion.keyText().substring(prefix.length());
				StoredSession stored = this.store.decode(data,
						accessBefore(deletion.revision(), key, accesses.get(key)), data.modRevision());
				if (stored != null) {
					KvSession session = new KvSession(this.store, stored, null);
					this.publisher.publishEvent(event.apply(this, session));
					if (prefix.equals(this.store.keys().announcementPrefix()) && session.hasAssignments()
							&& !this.reportedChange.getAndSet(true)) {
						logger.error("A listener has changed a new session, but only gets a copy, which is not stored. "
								+ "In a servlet application, make the change in an HttpSessionListener");
					}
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
		this.expiryRevision = 0;
		logger.warn("Events of sessions may be missing, since the history before revision {} is gone", compactRevision);
		return compactRevision;
	}

	@Override
	public void onFailed(RuntimeException cause) {
		logger.error("No more events of sessions are published. The client must be allowed to read the keys below {}",
				this.store.keys().prefix(), cause);
	}

}
