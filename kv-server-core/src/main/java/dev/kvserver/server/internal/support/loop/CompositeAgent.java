package dev.kvserver.server.internal.support.loop;

import java.util.List;

/**
 * Runs two agents on one thread. In each turn, the second one runs after the first.
 */
public final class CompositeAgent implements Agent {

	/** The agent that runs first in each turn. */
	private final Agent first;

	/** The agent that runs after it. */
	private final Agent second;

	public CompositeAgent(Agent first, Agent second) {
		this.first = first;
		this.second = second;
	}

	/** Combines at least one agent. In each turn, they run in their order. */
	public static Agent of(List<Agent> agents) {
		return agents.stream().reduce(CompositeAgent::new).orElseThrow();
	}

	@Override
	public int doWork() throws Exception {
		int done = this.first.doWork();
		return done + this.second.doWork();
	}

	@Override
	public long idleNanos() {
		return Math.min(this.first.idleNanos(), this.second.idleNanos());
	}

	@Override
	public void onClose() {
		this.first.onClose();
		this.second.onClose();
	}

}
