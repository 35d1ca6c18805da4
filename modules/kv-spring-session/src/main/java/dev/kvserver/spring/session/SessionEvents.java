package dev.kvserver.spring.session;

import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.internal.context.RevisionPartListener;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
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
 * <p>
 * A revision can have more sessions than fit into the heap, so it is published in parts.
 * The key of the lease may come in a later one, so the store is asked about it.
 */
final class SessionEvents implements RevisionPartListener {

	private static final Logger logger = LoggerFactory.getLogger(SessionEvents.class);

	private final SessionStore store;

	private final ApplicationEventPublisher publisher;

	/** The last revision that came in parts. */
	private volatile long partedRevision;

	private volatile boolean partedExpired;

	SessionEvents(SessionStore store, ApplicationEventPublisher publisher) {
		this.store = store;
		this.publisher = publisher;
	}

	/** Publishes the events from a revision on, or with 0 from now on. */
	KvWatch watch(long revision) {
		KvWatchRequest deletions = KvWatchRequest.prefix(this.store.keys().prefix()).onlyDeletes().previousValues();
		return this.store.client().background().watch(deletions.fromRevision(revision), this);
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		events.stream()
			.collect(Collectors.groupingBy(KvEvent::revision, TreeMap::new, Collectors.toList()))
			.values()
			.forEach(this::publishRevision);
	}

	@Override
	public void onPart(List<KvEvent> events) {
		long revision = events.get(0).revision();
		if (revision != this.partedRevision) {
			this.partedExpired = hasLease(events) || endsLease(revision);
			this.partedRevision = revision;
		}
		publishRevision(events);
	}

	private boolean hasLease(List<KvEvent> deletions) {
		String leases = this.store.keys().leasePrefix();
		return deletions.stream().anyMatch((event) -> event.keyText().startsWith(leases));
	}

	/** Without an answer, it does: only an operator deletes that much in another way. */
	private boolean endsLease(long revision) {
		try {
			return countLeases(revision) < countLeases(revision - 1);
		}
		catch (KvException ex) {
			logger.debug("The sessions of revision {} count as expired", revision, ex);
			return true;
		}
	}

	private long countLeases(long revision) {
		RangeRequest.Builder leases = Requests.prefix(Keys.of(this.store.keys().leasePrefix()));
		return this.store.client()
			.background()
			.range(leases.setRevision(revision).setCountOnly(true).build())
			.getCount();
	}

	private void publishRevision(List<KvEvent> deletions) {
		SessionKeys keys = this.store.keys();
		boolean expired = (deletions.get(0).revision() == this.partedRevision) ? this.partedExpired
				: hasLease(deletions);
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
		this.partedRevision = 0;
		logger.warn("Events of sessions may be missing, since the history before revision {} is gone", compactRevision);
		return compactRevision;
	}

	@Override
	public void onFailed(RuntimeException cause) {
		logger.error("No more events of sessions are published. The client must be allowed to read the keys below {}",
				this.store.keys().prefix(), cause);
	}

}
