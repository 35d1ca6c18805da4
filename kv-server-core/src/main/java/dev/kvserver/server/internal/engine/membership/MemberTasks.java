package dev.kvserver.server.internal.engine.membership;

import java.util.List;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * The work of a server that shares its log with others, beyond that of a single server.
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

	/** Sets the client URLs of this member, for the others to list. Any thread. */
	default void advertise(List<String> clientUrls) {
	}

	/**
	 * Completes a call about members on the confirmed leader. A change of members has
	 * already passed the checks of every server.
	 */
	@Override
	default void handle(LeaderCall call, Message request, Completion response) {
		response.done(call.emptyResponse());
	}

	/** Returns why there is no leader, for the operator. Any thread. */
	default String missingLeader() {
		return "The cluster has no leader";
	}

	/**
	 * Returns the evidence that no leader can be found, as a message for callers. Only
	 * asked while there is no leader. Any thread.
	 * @return an empty string if an election can still succeed
	 */
	default String outage() {
		return "";
	}

}
