package dev.kvserver.client;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The time of the system, and one thread, which is started when it is first needed. */
final class SystemTimer implements KvTimer, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SystemTimer.class);

	private final ScheduledThreadPoolExecutor executor;

	SystemTimer() {
		this.executor = new ScheduledThreadPoolExecutor(1, (task) -> {
			Thread thread = new Thread(task, "kv-client-timer");
			thread.setDaemon(true);
			return thread;
		});
		this.executor.setRemoveOnCancelPolicy(true);
		this.executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
	}

	@Override
	public long nanoTime() {
		return System.nanoTime();
	}

	@Override
	public Runnable schedule(Runnable task, Duration delay) {
		try {
			Future<?> future = this.executor.schedule(() -> run(task), TimeUnit.NANOSECONDS.convert(delay),
					TimeUnit.NANOSECONDS);
			return () -> future.cancel(false);
		}
		catch (RejectedExecutionException ex) {
			logger.debug("Not scheduled after the end", ex);
			return () -> {
			};
		}
	}

	private static void run(Runnable task) {
		try {
			task.run();
		}
		catch (RuntimeException | Error ex) {
			logger.error("A task of the client has failed", ex);
		}
	}

	@Override
	public void close() {
		this.executor.shutdownNow();
	}

}
