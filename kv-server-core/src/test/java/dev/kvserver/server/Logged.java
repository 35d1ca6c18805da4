package dev.kvserver.server;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Records the lines of a logger. */
final class Logged implements AutoCloseable {

	private final Logger logger;

	private final @Nullable Level before;

	/** The methods that were running when the lines were logged. */
	final List<String> callers = new CopyOnWriteArrayList<>();

	private final ListAppender<ILoggingEvent> events = new ListAppender<>() {

		@Override
		protected void append(ILoggingEvent event) {
			StackWalker.getInstance()
				.forEach((frame) -> Logged.this.callers.add(frame.getClassName() + "." + frame.getMethodName()));
			super.append(event);
		}

	};

	Logged(String category) {
		this.logger = (Logger) LoggerFactory.getLogger(category);
		this.events.list = new CopyOnWriteArrayList<>();
		this.before = this.logger.getLevel();
		this.logger.setLevel(Level.INFO);
		this.events.start();
		this.logger.addAppender(this.events);
	}

	List<String> lines() {
		return this.events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
	}

	void clear() {
		this.events.list.clear();
	}

	@Override
	public void close() {
		this.logger.setLevel(this.before);
		this.logger.detachAppender(this.events);
	}

}
