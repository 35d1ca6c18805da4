package dev.kvserver.sample.cluster;

import java.util.concurrent.TimeUnit;

import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Deletes flags with the value "retired". Only runs in the leader. */
@Component
@ConditionalOnBooleanProperty("sample.coordination.enabled")
class RetiredFlags {

	static final String ROLE = "retired-flags";

	private static final String RETIRED = "retired";

	private final KvValues<String> flags;

	RetiredFlags(KvTemplate kv) {
		this.flags = kv.values("flags/", String.class);
	}

	/** The update checks the value again, since it may have changed after the listing. */
	@KvLeaderOnly(ROLE)
	@Scheduled(fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
	void delete() {
		this.flags.list()
			.filter((flag) -> flag.entry().text().equals(RETIRED))
			.forEach((flag) -> this.flags.update(flag.key(), (value) -> RETIRED.equals(value) ? null : value));
	}

}
