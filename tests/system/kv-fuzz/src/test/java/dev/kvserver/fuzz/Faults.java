package dev.kvserver.fuzz;

import java.nio.BufferUnderflowException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Notices logged errors, leaked buffers, and threads that end with an exception. */
final class Faults extends AppenderBase<ILoggingEvent> {

	/** Exceptions that are a fault at any level of the log. */
	private static final List<Class<?>> UNEXPECTED = List.of(Error.class, NullPointerException.class,
			ClassCastException.class, IndexOutOfBoundsException.class, NegativeArraySizeException.class,
			BufferUnderflowException.class, ArithmeticException.class, IllegalStateException.class);

	private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

	private final AtomicReference<@Nullable AssertionError> first = new AtomicReference<>();

	static Faults watch() {
		Faults faults = new Faults();
		faults.start();
		ROOT.addAppender(faults);
		ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
		Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> ROOT.error("{} has failed", thread, cause));
		return faults;
	}

	@Override
	protected void append(ILoggingEvent event) {
		Throwable cause = (event.getThrowableProxy() instanceof ThrowableProxy proxy) ? proxy.getThrowable() : null;
		if (event.getLevel().equals(Level.ERROR) || UNEXPECTED.stream().anyMatch((type) -> type.isInstance(cause))) {
			this.first.compareAndSet(null, new AssertionError(event.toString(), cause));
		}
	}

	void assertNone() {
		AssertionError fault = this.first.getAndSet(null);
		if (fault != null) {
			throw fault;
		}
	}

	/** Netty logs a leak at the first allocation after the buffer was collected. */
	void close() {
		System.gc();
		ByteBufAllocator.DEFAULT.directBuffer().release();
		ROOT.detachAppender(this);
		assertNone();
	}

}
