package dev.kvserver.sample.cluster;

import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * Deletes each flag that is set to "retired". Only the leader listens, and the next
 * leader continues where it has stopped.
 */
@Component
@ConditionalOnBooleanProperty("sample.coordination.enabled")
class RetiredFlags {

	static final String ROLE = "retired-flags";

	private static final String PREFIX = "flags/";

	private static final String RETIRED = "retired";

	private final KvValues<String> flags;

	RetiredFlags(KvTemplate kv) {
		this.flags = kv.values(PREFIX, String.class);
	}

	/** The update checks the value again, since it may have changed after the event. */
	@KvLeaderOnly(ROLE)
	@KvListener(prefix = PREFIX, initialValues = true, types = KvEvent.Type.PUT)
	void changed(KvEvent event) {
		if (event.text().equals(RETIRED)) {
			String name = event.keyText().substring(PREFIX.length());
			this.flags.update(name, (value) -> RETIRED.equals(value) ? null : value);
		}
	}

}
