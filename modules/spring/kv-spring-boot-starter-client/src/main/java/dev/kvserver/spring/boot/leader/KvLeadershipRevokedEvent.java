package dev.kvserver.spring.boot.leader;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Published when this instance is no longer the leader of a role. If it hands over the
 * leadership, the next leader is elected after all listeners have returned. If it has
 * lost the leadership, there may be another leader at any time. Listeners are called on a
 * thread of the client.
 */
public interface KvLeadershipRevokedEvent {

	/** The role. */
	String role();

	/** The leadership of the corresponding {@link KvLeadershipGrantedEvent}. */
	KvOwnership leadership();

	/** Creates an event, for example for the test of a listener. */
	static KvLeadershipRevokedEvent of(String role, KvOwnership leadership) {
		return new LeaderRecords.KvLeadershipRevokedEvent(role, leadership);
	}

}
