package dev.kvserver.spring.boot.internal.coordination;

import org.springframework.context.SmartLifecycle;

/**
 * Releases all locks or claims when the context is stopped, or paused between tests:
 * after the beans that may hold them, and before the embedded server stops.
 */
public final class LockLifecycle implements SmartLifecycle {

	/** Above the default phase of the server's port, which is closed later. */
	private static final int PHASE = Integer.MIN_VALUE + 2048;

	private final Runnable releaseAll;

	private volatile boolean running;

	public LockLifecycle(Runnable releaseAll) {
		this.releaseAll = releaseAll;
	}

	@Override
	public void start() {
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
		this.releaseAll.run();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public int getPhase() {
		return PHASE;
	}

}
