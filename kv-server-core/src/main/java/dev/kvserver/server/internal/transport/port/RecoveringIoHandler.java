package dev.kvserver.server.internal.transport.port;

import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import org.slf4j.LoggerFactory;

/**
 * Keeps an event loop alive after an error such as {@code OutOfMemoryError}. Netty would
 * terminate the loop's thread, leaving its connections neither served nor closed. After
 * an error, some connections may have missed an event, so all of the loop's connections
 * are closed. Their clients then reconnect.
 */
final class RecoveringIoHandler implements IoHandler {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(RecoveringIoHandler.class));

	private final IoHandler io;

	private boolean failed;

	private RecoveringIoHandler(IoHandler io) {
		this.io = io;
	}

	static IoHandlerFactory factory(IoHandlerFactory factory) {
		return (executor) -> new RecoveringIoHandler(factory.newHandler(executor));
	}

	@Override
	public int run(IoHandlerContext context) {
		try {
			if (this.failed) {
				this.io.prepareToDestroy();
				this.failed = false;
			}
			return this.io.run(context);
		}
		catch (Throwable ex) {
			this.failed = true;
			report(ex);
			return 0;
		}
	}

	/** Logs a failure. Logging itself may fail if there is not enough memory. */
	private static void report(Throwable failure) {
		try {
			FAILURES.report("An event loop has failed, so all its connections are closed", failure);
		}
		catch (Throwable ex) {
			// The connections are closed in any case.
		}
	}

	@Override
	public void initialize() {
		this.io.initialize();
	}

	@Override
	public void prepareToDestroy() {
		this.io.prepareToDestroy();
	}

	/** Also closes the connections that a failed event loop could not close. */
	@Override
	public void destroy() {
		try {
			this.io.prepareToDestroy();
		}
		finally {
			this.io.destroy();
		}
	}

	@Override
	public IoRegistration register(IoHandle handle) throws Exception {
		return this.io.register(handle);
	}

	@Override
	public void wakeup() {
		this.io.wakeup();
	}

	@Override
	public boolean isCompatible(Class<? extends IoHandle> handleType) {
		return this.io.isCompatible(handleType);
	}

}
