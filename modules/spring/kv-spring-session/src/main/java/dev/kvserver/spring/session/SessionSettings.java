package dev.kvserver.spring.session;

import java.time.Duration;

import dev.kvserver.client.value.KvCodec;
import org.springframework.session.IndexResolver;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/**
 * The settings of the sessions of an application.
 *
 * @param prefix the prefix of the session keys
 * @param timeout how long a new session lives without an access; negative for no limit
 * @param saveMode which attributes are checked for changes
 * @param codec converts the values of attributes
 * @param ids creates the ids
 * @param indexes determines the index values of a session
 * @param createdEvents whether new sessions are announced even without a listener
 */
record SessionSettings(String prefix, Duration timeout, SaveMode saveMode, KvCodec<Object> codec,
		SessionIdGenerator ids, IndexResolver<Session> indexes, boolean createdEvents) {
}
