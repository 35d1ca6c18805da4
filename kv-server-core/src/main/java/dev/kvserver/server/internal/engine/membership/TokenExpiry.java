package dev.kvserver.server.internal.engine.membership;

import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.support.loop.Agent;

/** Expires unused tokens once per second while auth is enabled. */
final class TokenExpiry implements Agent {

	private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** Bounds the work per iteration if a test advances the clock by a large amount. */
	private static final int TICKS_PER_TURN = 1_000;

	private final AuthStore auth;

	private final Clock clock;

	private long nextNanos;

	/**
	 * Whether auth was enabled in the last turn. Tokens do not age while auth is
	 * disabled.
	 */
	private boolean enabled;

	TokenExpiry(AuthStore auth, Clock clock) {
		this.auth = auth;
		this.clock = clock;
		this.nextNanos = clock.nanoTime() + TICK_NANOS;
	}

	@Override
	public int doWork() {
		boolean before = this.enabled;
		this.enabled = this.auth.state().enabled();
		long nowNanos = this.clock.nanoTime();
		if (!this.enabled || !before) {
			this.nextNanos = nowNanos + TICK_NANOS;
			return 0;
		}
		int ticks = 0;
		while (ticks < TICKS_PER_TURN && nowNanos - this.nextNanos >= 0) {
			this.auth.tokens().tick();
			this.nextNanos += TICK_NANOS;
			ticks++;
		}
		return ticks;
	}

	/**
	 * No polling is needed while auth is disabled, since enabling auth wakes up the
	 * thread.
	 */
	@Override
	public long idleNanos() {
		return this.auth.state().enabled() ? Math.max(1, this.nextNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

}
