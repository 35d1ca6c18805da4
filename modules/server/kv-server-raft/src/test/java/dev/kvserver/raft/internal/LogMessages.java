package dev.kvserver.raft.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Collects the messages of a logger, each after its level, until it is closed. */
public final class LogMessages implements AutoCloseable {

	private final Queue<String> messages = new ConcurrentLinkedQueue<>();

	private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {

		@Override
		protected void append(ILoggingEvent event) {
			LogMessages.this.messages.add(event.getLevel() + " " + event.getFormattedMessage());
		}

	};

	private final Logger logger;

	private final @Nullable Level before;

	LogMessages(String category, Level level) {
		this(category);
		this.logger.setLevel(level);
	}

	public LogMessages(String category) {
		this.logger = (Logger) LoggerFactory.getLogger(category);
		this.before = this.logger.getLevel();
		this.appender.start();
		this.logger.addAppender(this.appender);
	}

	/** Whether one message has all of these texts. */
	public boolean contain(String... texts) {
		return count(texts) > 0;
	}

	long count(String... texts) {
		return this.messages.stream().filter((message) -> Stream.of(texts).allMatch(message::contains)).count();
	}

	@Override
	public void close() {
		this.logger.setLevel(this.before);
		this.logger.detachAppender(this.appender);
	}

}
