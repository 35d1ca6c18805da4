package dev.kvserver.sample.cluster;

import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Logs the number of flags once an hour, in one instance. The console's Application
 * screen shows this job's record, and can run and pause it.
 */
@Component
@ConditionalOnBooleanProperty("sample.coordination.enabled")
class FlagReport {

	private static final Logger logger = LoggerFactory.getLogger(FlagReport.class);

	private final KvValues<String> flags;

	FlagReport(KvTemplate kv) {
		this.flags = kv.values("flags/", String.class);
	}

	@KvLeaderOnly(RetiredFlags.ROLE)
	@Scheduled(cron = "@hourly")
	void write() {
		logger.info("The application has {} flags", this.flags.list().count());
	}

}
