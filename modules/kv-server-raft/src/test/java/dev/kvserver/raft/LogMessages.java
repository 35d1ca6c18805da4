package dev.kvserver.raft;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/** Collects the messages of a logger until it is closed. */
final class LogMessages implements AutoCloseable {

	private final Queue<String> messages = new ConcurrentLinkedQueue<>();

	private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {

		@Override
		protected void append(ILoggingEvent event) {
			LogMessages.this.messages.add(event.getFormattedMessage());
		}

	};

	private final Logger logger;

	LogMessages(String category) {
		this.logger = (Logger) LoggerFactory.getLogger(category);
		this.appender.start();
		this.logger.addAppender(this.appender);
	}

	boolean contain(String text) {
		return this.messages.stream().anyMatch((message) -> message.contains(text));
	}

	@Override
	public void close() {
		this.logger.detachAppender(this.appender);
	}

}
