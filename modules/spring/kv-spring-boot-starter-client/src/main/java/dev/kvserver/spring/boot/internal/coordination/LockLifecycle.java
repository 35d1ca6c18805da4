package dev.kvserver.spring.boot.internal.coordination;

import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * Releases all locks or claims when the context is stopped, or paused between tests:
 * after the beans that may hold them, and before the embedded server stops.
 * <p>
 * When the context is closed, this only cancels the waiters. Some beans wait for their
 * work until they are destroyed, so the holders keep what they have until its bean is
 * destroyed, too. See {@link ExecutorsFirst}.
 */
public final class LockLifecycle extends PhasedLifecycle {

	/** Above the default phase of the server's port, which is closed later. */
	private static final int PHASE = Integer.MIN_VALUE + 2048;

	private final ConfigurableApplicationContext context;

	private final Runnable cancelWaiters;

	private final Runnable releaseAll;

	public LockLifecycle(ConfigurableApplicationContext context, Runnable cancelWaiters, Runnable releaseAll) {
		super(PHASE);
		this.context = context;
		this.cancelWaiters = cancelWaiters;
		this.releaseAll = releaseAll;
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		if (this.context.isClosed()) {
			this.cancelWaiters.run();
		}
		else {
			this.releaseAll.run();
		}
	}

}
