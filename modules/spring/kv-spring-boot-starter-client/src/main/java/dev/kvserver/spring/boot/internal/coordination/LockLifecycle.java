package dev.kvserver.spring.boot.internal.coordination;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * Releases all locks when the context is stopped, or paused between tests: after the
 * beans that may hold them, and before the embedded server stops.
 * <p>
 * When the context is closed, this only cancels the waiters. Some beans wait for their
 * running work as late as their destruction, so holders keep their locks until the
 * {@link KvLocks} bean is destroyed. See {@link ExecutorsFirst}.
 */
public final class LockLifecycle extends PhasedLifecycle {

	/**
	 * Higher than the default phase of the server's port, so that the port closes later.
	 */
	private static final int PHASE = Integer.MIN_VALUE + 2048;

	private final ConfigurableApplicationContext context;

	private final KvLocks locks;

	public LockLifecycle(ConfigurableApplicationContext context, KvLocks locks) {
		super(PHASE);
		this.context = context;
		this.locks = locks;
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		if (this.context.isClosed()) {
			this.locks.cancelWaiters();
		}
		else {
			this.locks.releaseAll();
		}
	}

}
