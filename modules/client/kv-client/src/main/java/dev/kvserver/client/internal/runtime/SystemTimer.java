package dev.kvserver.client.internal.runtime;

import java.time.Duration;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.internal.call.KvTimer;

/** A timer that uses the system clock and one thread, which is started on first use. */
public final class SystemTimer implements KvTimer, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SystemTimer.class);

	private final ScheduledThreadPoolExecutor executor = DaemonThreads.timer("kv-client-timer");

	@Override
	public long nanoTime() {
		return System.nanoTime();
	}

	@Override
	public Runnable schedule(Runnable task, Duration delay) {
		RunnableFuture<?> future = (RunnableFuture<?>) this.executor.schedule(() -> runLogged(task),
				TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
		return () -> cancel(future);
	}

	/**
	 * A new task wakes the thread if it is the earliest one. The earliest task therefore
	 * keeps its place when it is cancelled, so that a series of short delays that are all
	 * cancelled, such as one for each lock, does not wake the thread each time.
	 */
	private void cancel(RunnableFuture<?> task) {
		if (task.cancel(false) && !task.equals(this.executor.getQueue().peek())) {
			this.executor.remove(task);
		}
	}

	/** Logs any failure, since nobody waits for the task. */
	public static void runLogged(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			logger.error("A listener or a task of the client has failed", ex);
		}
	}

	@Override
	public void close() {
		this.executor.shutdownNow();
	}

}
