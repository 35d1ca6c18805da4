package dev.kvserver.server.internal.engine.membership;

import java.util.List;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * The additional work that a server does when it shares its log with other servers.
 */
public interface MemberTasks extends LeaderCallHandler {

	/** The tasks of a single server. */
	MemberTasks NONE = new MemberTasks() {
	};

	/** Returns the work for the thread of the {@link LeaderAgent}. Called once. */
	default List<Agent> agents() {
		return List.of();
	}

	/** Called once, just before the consensus starts. */
	default void start() {
	}

	/**
	 * Sets the client URLs that other servers show for this member in their member list.
	 * Any thread.
	 */
	default void advertise(List<String> clientUrls) {
	}

	/**
	 * Handles a membership call on the leader, after its leadership has been confirmed. A
	 * membership change has already passed the checks that are common to all servers.
	 */
	@Override
	default void handle(LeaderCall call, Message request, Completion response) {
		response.done(call.emptyResponse());
	}

	/** Returns a message that tells the operator why there is no leader. Any thread. */
	default String missingLeader() {
		return "The cluster has no leader";
	}

	/**
	 * Returns a message that tells callers why no leader can be elected. Only called
	 * while there is no leader. Any thread.
	 * @return an empty string if an election can still succeed
	 */
	default String outage() {
		return "";
	}

}
