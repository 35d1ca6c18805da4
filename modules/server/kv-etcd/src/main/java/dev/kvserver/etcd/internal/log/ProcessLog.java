package dev.kvserver.etcd.internal.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import org.slf4j.Marker;
import org.slf4j.helpers.BasicMarkerFactory;

/**
 * The log of this process. Until it is configured, it writes JSON with the level info to
 * the standard error. Thread-safe.
 */
public final class ProcessLog {

	/** Marks the error event that explains why the process exits. */
	public static final Marker FATAL = new BasicMarkerFactory().getMarker("fatal");

	/** The system property with the provider of SLF4J. */
	private static final String PROVIDER = "slf4j.provider";

	private static final LogOutput STANDARD_ERROR = stream(FileDescriptor.err);

	private static volatile LogLevel level = LogLevel.INFO;

	private static volatile LogFormat format = LogFormat.JSON;

	/** Guarded by this class. */
	private static List<LogOutput> outputs = List.of(STANDARD_ERROR);

	private ProcessLog() {
	}

	/**
	 * Makes SLF4J, and therefore all libraries, use this log. Must be called before the
	 * first logger is created.
	 */
	public static void install() {
		System.setProperty(PROVIDER, ZapServiceProvider.class.getName());
		System.setProperty("slf4j.internal.verbosity", "WARN");
		System.setProperty("java.util.logging.config.class", JavaLogging.Configuration.class.getName());
	}

	/**
	 * Configures the log, and closes its previous outputs.
	 * @param nextLevel the lowest level
	 * @param nextFormat the format of lines
	 * @param nextOutputs the outputs
	 */
	static synchronized void configure(LogLevel nextLevel, LogFormat nextFormat, List<LogOutput> nextOutputs) {
		level = nextLevel;
		format = nextFormat;
		for (LogOutput replaced : outputs) {
			try {
				replaced.close();
			}
			catch (IOException ex) {
				// The output has no buffer, so no line is lost.
			}
		}
		outputs = List.copyOf(nextOutputs);
	}

	static boolean isEnabled(LogLevel wanted) {
		return wanted.compareTo(level) >= 0;
	}

	/**
	 * Writes a line. Failures of an output are ignored, since they cannot be logged.
	 */
	static void write(LogEvent event) {
		byte[] line = format.line(event).getBytes(StandardCharsets.UTF_8);
		synchronized (ProcessLog.class) {
			for (LogOutput output : outputs) {
				try {
					output.write(event.level(), line);
				}
				catch (IOException ex) {
					// Writing the next line may succeed.
				}
			}
		}
	}

	/** Creates an output without a buffer, so that each line is a single write. */
	static LogOutput stream(FileDescriptor descriptor) {
		FileOutputStream stream = new FileOutputStream(descriptor);
		return (level, line) -> stream.write(line);
	}

}
