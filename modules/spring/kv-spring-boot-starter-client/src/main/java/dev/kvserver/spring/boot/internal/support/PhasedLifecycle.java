package dev.kvserver.spring.boot.internal.support;

import org.springframework.context.SmartLifecycle;

/**
 * A lifecycle with a fixed phase. A subclass decides at which point in {@code start()}
 * and {@code stop()} the running state changes.
 */
public abstract class PhasedLifecycle implements SmartLifecycle {

	private final int phase;

	private volatile boolean running;

	protected PhasedLifecycle(int phase) {
		this.phase = phase;
	}

	protected final void setRunning(boolean running) {
		this.running = running;
	}

	@Override
	public final boolean isRunning() {
		return this.running;
	}

	@Override
	public final int getPhase() {
		return this.phase;
	}

}
