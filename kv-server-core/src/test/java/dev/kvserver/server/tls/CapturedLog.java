package dev.kvserver.server.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.kvserver.server.internal.support.tls.RejectedConnections;
import org.slf4j.LoggerFactory;

/**
 * Captures the events of a logger, which are not printed meanwhile.
 */
public final class CapturedLog implements AutoCloseable {

	private final Logger logger;

	private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();

	private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {

		@Override
		protected void append(ILoggingEvent event) {
			CapturedLog.this.events.add(event);
		}

	};

	private CapturedLog(Logger logger) {
		this.logger = logger;
		this.appender.start();
		logger.addAppender(this.appender);
		logger.setAdditive(false);
	}

	/** Captures the log of rejected connections. */
	public static CapturedLog ofRejections() {
		return of(RejectedConnections.class);
	}

	/** Captures the log of a class. */
	public static CapturedLog of(Class<?> type) {
		return new CapturedLog((Logger) LoggerFactory.getLogger(type));
	}

	public List<String> messages() {
		return this.events.stream().map(ILoggingEvent::getFormattedMessage).toList();
	}

	public List<String> messages(String prefix) {
		return messages().stream().filter((message) -> message.startsWith(prefix)).toList();
	}

	/** Discards the events so far. */
	public void clear() {
		this.events.clear();
	}

	/** Whether all events are warnings without a stack trace. */
	public boolean isPlain() {
		return new ArrayList<>(this.events).stream()
			.allMatch((event) -> event.getLevel() == Level.WARN && event.getThrowableProxy() == null);
	}

	@Override
	public void close() {
		this.logger.detachAppender(this.appender);
		this.logger.setAdditive(true);
	}

}
