package dev.kvserver.server.internal.support.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

class FailureLogTests {

	/**
	 * Of 27,000 failures in a minute, ten are logged, one of them with its stack trace.
	 */
	@Test
	void repeatedFailuresAreCounted() {
		Logger logger = (Logger) LoggerFactory.getLogger("test.failures");
		ListAppender<ILoggingEvent> appender = new ListAppender<>();
		appender.start();
		logger.addAppender(appender);
		logger.setAdditive(false);
		AtomicLong now = new AtomicLong();
		FailureLog failures = new FailureLog(logger, now::get);
		for (int i = 0; i < 27_000; i++) {
			failures.report("Call " + i + " failed", new IllegalStateException("thrown by the test"));
		}
		List<ILoggingEvent> lines = appender.list;
		assertThat(lines).hasSize(10);
		assertThat(lines).filteredOn((line) -> line.getThrowableProxy() != null).containsExactly(lines.get(0));
		assertThat(lines.get(1).getFormattedMessage()).isEqualTo("Call 1 failed: java.lang.IllegalStateException");
		now.set(LogLimit.PERIOD_NANOS);
		failures.report("Another", new IllegalStateException("thrown by the test"));
		assertThat(lines.get(10).getFormattedMessage()).isEqualTo("Another; 26990 more failures were not reported");
		assertThat(lines.get(10).getThrowableProxy()).isNotNull();
	}

}
