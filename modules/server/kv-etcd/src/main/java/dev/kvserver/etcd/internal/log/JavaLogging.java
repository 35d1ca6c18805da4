package dev.kvserver.etcd.internal.log;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;

import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Redirects {@code java.util.logging}, which some libraries use, to the same log. */
public final class JavaLogging extends Handler {

	@Override
	public void publish(LogRecord entry) {
		Level level = levelOf(entry.getLevel().intValue());
		LoggerFactory.getLogger(String.valueOf(entry.getLoggerName()))
			.atLevel(level)
			.setCause(entry.getThrown())
			.log(new SimpleFormatter().formatMessage(entry));
	}

	private static Level levelOf(int value) {
		if (value >= java.util.logging.Level.SEVERE.intValue()) {
			return Level.ERROR;
		}
		if (value >= java.util.logging.Level.WARNING.intValue()) {
			return Level.WARN;
		}
		return (value >= java.util.logging.Level.INFO.intValue()) ? Level.INFO : Level.DEBUG;
	}

	@Override
	public void flush() {
		// There is no buffer.
	}

	@Override
	public void close() {
		// The log remains open.
	}

	/**
	 * Configures the JDK to use only this handler. The JDK creates an instance when the
	 * first library requests a logger.
	 */
	public static final class Configuration {

		private static final String PROPERTIES = "handlers=" + JavaLogging.class.getName() + "\n.level=INFO\n";

		/**
		 * Called by the JDK.
		 * @throws IOException never
		 */
		public Configuration() throws IOException {
			LogManager.getLogManager()
				.readConfiguration(new ByteArrayInputStream(PROPERTIES.getBytes(StandardCharsets.ISO_8859_1)));
		}

	}

}
