package dev.kvserver.server.internal.support.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

class LimitedLoggerTests {

	private final AtomicLong now = new AtomicLong();

	private final ListAppender<ILoggingEvent> events = new ListAppender<>();

	private final Logger target = (Logger) LoggerFactory.getLogger(LimitedLoggerTests.class);

	private final LimitedLogger logger = new LimitedLogger(this.target, this.now::get);

	LimitedLoggerTests() {
		this.events.start();
		this.target.setLevel(Level.DEBUG);
		this.target.setAdditive(false);
		this.target.addAppender(this.events);
	}

	@AfterEach
	void detach() {
		this.target.detachAppender(this.events);
	}

	private List<String> lines() {
		return this.events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
	}

	@Test
	void eachMessageHasALimitOfItsOwnAndTheRestIsCounted() {
		for (int i = 0; i < 1_000; i++) {
			this.logger.warn("Request {}", i);
		}
		this.logger.error("Another", new IllegalStateException("cause"));
		this.now.set(LogLimit.PERIOD_NANOS);
		this.logger.warn("Request {}", "{}");

		assertThat(lines()).hasSize(12).endsWith("Request 9", "Another", "Request {}; 990 more were not reported");
		assertThat(this.events.list.get(10).getThrowableProxy().getMessage()).isEqualTo("cause");
	}

	@Test
	void messagesThatAreAllDifferentAreLimitedToo() {
		for (int i = 0; i < 10_000; i++) {
			this.logger.info("Request " + i);
		}

		assertThat(lines()).hasSizeLessThan(300);
	}

	@Test
	void argumentsCannotAddLinesOrFillTheDisk() {
		this.logger.warn("From {}", "a\r\nb" + "c".repeat(100_000));

		assertThat(lines().get(0)).startsWith("From a bccc").hasSizeLessThan(1_100);
	}

	@Test
	void debugMessagesAreComplete() {
		for (int i = 0; i < 100; i++) {
			this.logger.debug("Request {}", i);
		}

		assertThat(lines()).hasSize(100);
	}

}
