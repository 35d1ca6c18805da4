package dev.kvserver.server.internal.engine.membership;

import java.util.List;
import java.util.concurrent.Executor;

import com.google.protobuf.Message;

import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.options.KvServerOptions;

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
	 * What the tasks work with.
	 *
	 * @param options the options of the engine
	 * @param state the replicated state
	 * @param consensus the consensus, which has not started yet
	 * @param term proposes the decisions of the leader; only for the agents
	 * @param scheduler creates further threads
	 * @param jobs runs work that can take minutes
	 */
	record Context(KvServerOptions options, ReplicatedState state, Consensus consensus, LeaderTerm term,
			Scheduler scheduler, Executor jobs) {
	}

}
