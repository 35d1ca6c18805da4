package dev.kvserver.spring.boot.internal.coordination;

import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

/**
 * Releases all locks or claims when the context is stopped, or paused between tests:
 * after the beans that may hold them, and before the embedded server stops.
 */
public final class LockLifecycle extends PhasedLifecycle {

	/** Above the default phase of the server's port, which is closed later. */
	private static final int PHASE = Integer.MIN_VALUE + 2048;

	private final Runnable releaseAll;

	public LockLifecycle(Runnable releaseAll) {
		super(PHASE);
		this.releaseAll = releaseAll;
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		this.releaseAll.run();
	}

}
