package dev.kvserver.raft.internal;

import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.slf4j.LoggerFactory;

/**
 * Logs the failures of an agent and runs it again, so that they do not end its thread.
 */
record RetryingAgent(Agent agent) implements Agent {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(RetryingAgent.class));

	@Override
	public int doWork() {
		try {
			return this.agent.doWork();
		}
		catch (Exception ex) {
			FAILURES.report("Work for the cluster has failed and is retried", ex);
			return 0;
		}
	}

	@Override
	public long idleNanos() {
		return this.agent.idleNanos();
	}

	@Override
	public void onClose() {
		this.agent.onClose();
	}

}
