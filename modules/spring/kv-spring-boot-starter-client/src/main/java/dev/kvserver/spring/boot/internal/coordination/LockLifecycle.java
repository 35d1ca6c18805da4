package dev.kvserver.spring.boot.internal.coordination;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * Releases all locks when the context is stopped, or paused between tests: after the
 * beans that may hold them, and before the embedded server stops.
 * <p>
 * When the context is closed, this only cancels the waiters. Some beans wait for their
 * work until they are destroyed, so the holders keep what they have until its bean is
 * destroyed, too. See {@link ExecutorsFirst}.
 */
public final class LockLifecycle extends PhasedLifecycle {

	/** Above the default phase of the server's port, which is closed later. */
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
