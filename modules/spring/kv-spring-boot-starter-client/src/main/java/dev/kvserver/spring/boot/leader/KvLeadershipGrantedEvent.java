package dev.kvserver.spring.boot.leader;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Published when this instance becomes the leader of a role. Listeners are called on a
 * thread of the client and should return quickly. If one of them throws anything, the
 * instance {@link KvLeadership#stepDownAfterFailure gives up} the leadership.
 */
public interface KvLeadershipGrantedEvent {

	/** The role. */
	String role();

	/**
	 * The leadership, with a token that is greater than those of all previous leaders.
	 */
	KvOwnership leadership();

	/** Creates an event, for example for the test of a listener. */
	static KvLeadershipGrantedEvent of(String role, KvOwnership leadership) {
		return new LeaderRecords.KvLeadershipGrantedEvent(role, leadership);
	}

}
