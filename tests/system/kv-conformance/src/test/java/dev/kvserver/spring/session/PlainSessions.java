package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.Map;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.session.KvSession;
import dev.kvserver.spring.session.SessionSettings;
import dev.kvserver.spring.session.SessionStore;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

/** Sessions with text, without a Spring context. */
public final class PlainSessions {

	private PlainSessions() {
	}

	/** Creates a session that is not saved yet. */
	public static Handle create(KvClient client) {
		SessionStore store = new SessionStore(client,
				new SessionSettings("sessions/", Duration.ofMinutes(30), SaveMode.ON_SET_ATTRIBUTE,
						KvCodec.of((value) -> Keys.of(value.toString()), ByteString::toStringUtf8),
						UuidSessionIdGenerator.getInstance(), (session) -> Map.of(), false));
		return new Handle(store, KvSession.create(store, null));
	}

	/** A session of one thread. All methods block. */
	public static final class Handle {

		private final SessionStore store;

		private final KvSession session;

		private Handle(SessionStore store, KvSession session) {
			this.store = store;
			this.session = session;
		}

		/**
		 * Saves a value, and returns how often the access key of the session was written.
		 */
		public long save(String value) {
			this.session.setAttribute("value", value);
			return save();
		}

		/** The same for an access a minute after the last one. */
		public long prolong() {
			this.session.setLastAccessedTime(this.session.getLastAccessedTime().plusSeconds(60));
			return save();
		}

		private long save() {
			Futures.await(this.session.save());
			return this.store.reader()
				.range(Requests.range(Keys.of(this.store.keys().access(this.session.getId()))))
				.getKvs(0)
				.getVersion();
		}

		public void delete() {
			Futures.await(this.store.delete(this.session.getId()));
		}

	}

}
