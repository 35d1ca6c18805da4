package dev.kvserver.spring.boot.leader;

import dev.kvserver.client.lease.KvOwnership;

/**
 * The records behind the events of leaderships. They have the names of their interfaces,
 * which {@code toString()} prints.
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
