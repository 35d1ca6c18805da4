package dev.kvserver.spring.boot.server;

import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;

/**
 * Published when the cluster of the embedded server gets a new leader or loses its
 * leader. It is also published once when the application has started. The event concerns
 * the Raft leader of the cluster; all members serve reads and writes, whether or not they
 * lead. See {@link KvLeadershipGrantedEvent} for the leader of a role in the application.
 * <p>
 * Listeners are called sequentially on a dedicated thread, and may use the server. If the
 * leader changes several times in quick succession, intermediate changes may be skipped.
 */
public interface KvClusterLeaderEvent {

	/** The leader's member ID, 0 if there is no leader. */
	long leaderId();

	/** The leader's name, empty if there is no leader. */
	String leaderName();

	/** Whether the server of this application is the leader. */
	boolean local();

	/** Creates an event, for example to test a listener. */
	static KvClusterLeaderEvent of(long leaderId, String leaderName, boolean local) {
		return new ServerRecords.KvClusterLeaderEvent(leaderId, leaderName, local);
	}

}
