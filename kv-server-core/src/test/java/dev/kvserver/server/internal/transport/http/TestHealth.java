package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import dev.kvserver.proto.etcdserverpb.AlarmType;

/** The state of a server, initially healthy. */
public final class TestHealth implements HealthCheck {

	List<AlarmType> alarms = List.of();

	boolean leader = true;

	boolean learner;

	boolean starting;

	String reason = "";

	/** The error of linearizable reads. */
	String error = "";

	@Override
	public List<AlarmType> alarms() {
		return this.alarms;
	}

	@Override
	public boolean hasLeader() {
		return this.leader;
	}

	@Override
	public boolean isLearner() {
		return this.learner;
	}

	@Override
	public boolean isStarting() {
		return this.starting;
	}

	@Override
	public String reason() {
		return this.reason;
	}

	@Override
	public CompletionStage<String> readError(boolean serializable) {
		return CompletableFuture.completedFuture(serializable ? "" : this.error);
	}

}
