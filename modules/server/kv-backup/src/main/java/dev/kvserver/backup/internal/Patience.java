package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

import dev.kvserver.api.Clock;
import dev.kvserver.backup.BackupException;
import dev.kvserver.server.internal.shared.failure.JvmShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats one step of a restore while the location is unavailable. It gives up when
 * several attempts within a minute or more have not come further than an earlier one. So
 * a long restore survives any number of broken downloads, but an object that always
 * breaks at the same place ends it. Immutable.
 */
final class Patience {

	/** For work that is repeated as a whole. */
	static final Patience NONE = new Patience(Clock.system(), 1, Duration.ZERO, "");

	private static final Logger logger = LoggerFactory.getLogger(Patience.class);

	private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Clock clock;

	private final int minAttempts;

	private final Duration timeout;

	private final String notice;

	/** The notice is logged with the first failure of a step. */
	Patience(Clock clock, String notice) {
		this(clock, 3, Duration.ofMinutes(1), notice);
	}

	private Patience(Clock clock, int minAttempts, Duration timeout, String notice) {
		this.clock = clock;
		this.minAttempts = minAttempts;
		this.timeout = timeout;
		this.notice = notice;
	}

	/** Returns the result of the first attempt that succeeds. Blocks. */
	<T> T retry(Step<T> step) throws IOException {
		Progress progress = new Progress();
		for (long pauseNanos = 0;; pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos + MAX_PAUSE_NANOS / 20)) {
			try {
				return step.attempt(progress);
			}
			catch (BackupException ex) {
				if (ex.kind() != BackupException.Kind.UNAVAILABLE || Thread.currentThread().isInterrupted()
						|| progress.failsForGood()) {
					throw ex;
				}
				if (pauseNanos == 0) {
					logger.warn("{}: {}", this.notice, ex.getMessage());
				}
			}
			LockSupport.parkNanos(pauseNanos);
			JvmShutdown.checkStart();
		}
	}

	@FunctionalInterface
	interface Step<T> {

		/** Runs once, and reports the bytes that this attempt has read so far. */
		T attempt(LongConsumer progress) throws IOException;

	}

	/** The furthest that any attempt of a step has come. */
	private final class Progress implements LongConsumer {

		private long bytes;

		private long nanos = Patience.this.clock.nanoTime();

		private int failures;

		@Override
		public void accept(long doneBytes) {
			if (doneBytes > this.bytes) {
				this.bytes = doneBytes;
				this.nanos = Patience.this.clock.nanoTime();
				this.failures = 0;
			}
		}

		/** Counts a failure. */
		boolean failsForGood() {
			return ++this.failures >= Patience.this.minAttempts
					&& Patience.this.clock.nanoTime() - this.nanos >= Patience.this.timeout.toNanos();
		}

	}

}
