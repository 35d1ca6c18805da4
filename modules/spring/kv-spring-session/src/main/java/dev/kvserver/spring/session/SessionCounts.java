package dev.kvserver.spring.session;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

import dev.kvserver.client.internal.runtime.RevisionPartListener;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the sessions of all instances that were created, deleted or have expired, by the
 * rules of {@link SessionEvents}. It only receives the deleted keys, and keeps none. The
 * data key of a former session id is not counted. It is recognized by the {@code former/}
 * key that is deleted in the same revision.
 */
final class SessionCounts {

	private static final Logger logger = LoggerFactory.getLogger(SessionCounts.class);

	private final SessionStore store;

	private final LongAdder created = new LongAdder();

	private final LongAdder deleted = new LongAdder();

	private final LongAdder expired = new LongAdder();

	SessionCounts(SessionStore store) {
		this.store = store;
	}

	/**
	 * Starts counting. Each time the watch delivers deletions, passes their first
	 * revision to the callback.
	 */
	KvWatch watch(LongConsumer onDeletions) {
		KvWatchRequest deletions = KvWatchRequest.prefix(this.store.keys().prefix()).onlyDeletes();
		return this.store.watcher().background().watch(deletions, new Deletions(onDeletions));
	}

	LongAdder created() {
		return this.created;
	}

	LongAdder deleted() {
		return this.deleted;
	}

	LongAdder expired() {
		return this.expired;
	}

	/** Counts the deletions, one revision at a time. */
	private final class Deletions implements RevisionPartListener {

		private final SessionKeys keys = SessionCounts.this.store.keys();

		private final LongConsumer onDeletions;

		private long revision;

		private long sessions;

		private boolean withAccessKeys;

		Deletions(LongConsumer onDeletions) {
			this.onDeletions = onDeletions;
		}

		@Override
		public void onEvents(List<KvEvent> events) {
			onPart(events);
			endRevision();
		}

		@Override
		public void onPart(List<KvEvent> events) {
			events.forEach(this::count);
			this.onDeletions.accept(events.get(0).revision());
		}

		private void count(KvEvent deletion) {
			if (deletion.revision() != this.revision) {
				endRevision();
				this.revision = deletion.revision();
			}
			String key = deletion.keyText();
			if (key.startsWith(this.keys.dataPrefix())) {
				this.sessions++;
			}
			else if (key.startsWith(this.keys.formerPrefix())) {
				this.sessions--;
			}
			else if (key.startsWith(this.keys.announcementPrefix())) {
				created().increment();
			}
			else if (key.startsWith(this.keys.accessPrefix())) {
				this.withAccessKeys = true;
			}
		}

		private void endRevision() {
			(this.withAccessKeys ? expired() : deleted()).add(Math.max(0, this.sessions));
			this.sessions = 0;
			this.withAccessKeys = false;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			logger.error(
					"Sessions that end are no longer counted. The client must be allowed to read the keys below {}",
					this.keys.prefix(), cause);
		}

	}

}
