package dev.kvserver.spring.boot.server;

/**
 * The records behind the events of the server. They have the names of their interfaces,
 * which {@code toString()} prints.
 */
final class ServerRecords {

	private ServerRecords() {
	}

	record KvClusterLeaderEvent(long leaderId, String leaderName,
			boolean local) implements dev.kvserver.spring.boot.server.KvClusterLeaderEvent {

	}

}
