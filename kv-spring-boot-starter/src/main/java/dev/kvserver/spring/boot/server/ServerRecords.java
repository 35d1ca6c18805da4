package dev.kvserver.spring.boot.server;

/**
 * The records that implement the server's events. Each record is named after its
 * interface, so that {@code toString()} prints that name.
 */
final class ServerRecords {

	private ServerRecords() {
	}

	record KvClusterLeaderEvent(long leaderId, String leaderName,
			boolean local) implements dev.kvserver.spring.boot.server.KvClusterLeaderEvent {

	}

}
