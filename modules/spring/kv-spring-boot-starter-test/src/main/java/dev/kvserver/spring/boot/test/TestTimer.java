package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.internal.call.KvTimer;

/**
 * The timer of clients: the time of the system plus the time by which the test has
 * advanced the server's clock. So a client renews its leases when the test advances the
 * clock, and still reconnects by itself. Thread-safe.
 */
final class TestTimer implements KvTimer {

	private final VirtualClock clock;

	private final Clock server;

	private final TestScopes scopes;

	TestTimer(Clock clock, TestScopes scopes) {
		this.clock = (clock instanceof VirtualClock moved) ? moved : new VirtualClock();
		this.server = clock;
		this.scopes = scopes;
	}

	@Override
	public long nanoTime() {
		return System.nanoTime() + this.clock.nanoTime();
	}

	/**
	 * Returns the server's time, so that values expire together with their leases,
	 * however long a test takes.
	 */
	@Override
	public Instant now() {
		return this.server.now();
	}

	@Override
	public Runnable schedule(Runnable task, Duration delay) {
		AtomicBoolean done = new AtomicBoolean();
		Runnable kept = this.scopes.keep(task);
		Runnable once = () -> {
			if (done.compareAndSet(false, true)) {
				kept.run();
			}
		};
		Runnable cancel = this.clock.schedule(delay, once);
		CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, DaemonThreads.ASYNC).execute(() -> {
			cancel.run();
			once.run();
		});
		return () -> {
			done.set(true);
			cancel.run();
		};
	}

}
