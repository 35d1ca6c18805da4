package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.Nullable;

/**
 * A task that a thread submits to an event loop through a {@link Http2Worker}. It must
 * not be submitted again before it has run.
 */
public abstract class EventLoopTask {

	@Nullable EventLoopTask next;

	/** The number of bytes that count toward the memory budget until the task has run. */
	int countedBytes;

	protected EventLoopTask() {
	}

	/** Runs the task on the event loop. Must not block. */
	protected abstract void run();

	/**
	 * Handles an exception thrown by {@link #run()}, so that the failure does not affect
	 * other tasks.
	 * @param failure any exception or error
	 */
	protected abstract void abort(Throwable failure);

}
