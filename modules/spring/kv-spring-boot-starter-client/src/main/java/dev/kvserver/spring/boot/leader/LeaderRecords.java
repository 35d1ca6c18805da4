package dev.kvserver.spring.boot.leader;

import dev.kvserver.client.lease.KvOwnership;

/**
 * The records that implement the leadership events. They have the names of their
 * interfaces, which {@code toString()} prints.
 */
final class LeaderRecords {

	private LeaderRecords() {
	}

	record KvLeadershipGrantedEvent(String role,
			KvOwnership leadership) implements dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent {

	}

	record KvLeadershipRevokedEvent(String role,
			KvOwnership leadership) implements dev.kvserver.spring.boot.leader.KvLeadershipRevokedEvent {

	}

}
