package dev.kvserver.spring.boot.server;

import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;

/**
 * Published when the cluster of the embedded server gets a new leader or loses its
 * leader, and once when the application has started. This is the leader of the server's
 * members, which all serve reads and writes. See {@link KvLeadershipGrantedEvent} for the
 * leader of a role in the application.
 * <p>
 * Listeners are called one after the other on a thread of their own, and may use the
 * server. Of several changes in a short time, only the last one may be published.
 */
public interface KvClusterLeaderEvent {

	/** The ID of the member, 0 if there is no leader. */
	long leaderId();

	/** The name of the member, empty if there is no leader. */
	String leaderName();

	/** Whether the server of this application is the leader. */
	boolean local();

	/** Creates an event, for example for the test of a listener. */
	static KvClusterLeaderEvent of(long leaderId, String leaderName, boolean local) {
		return new ServerRecords.KvClusterLeaderEvent(leaderId, leaderName, local);
	}

}
