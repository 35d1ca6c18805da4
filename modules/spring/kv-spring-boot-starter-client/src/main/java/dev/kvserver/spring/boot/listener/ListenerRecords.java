package dev.kvserver.spring.boot.listener;

/**
 * The record that implements the event of listeners. It has the name of its interface,
 * which {@code toString()} prints.
 */
final class ListenerRecords {

	private ListenerRecords() {
	}

	record KvDeletionsMissedEvent(String listener,
			long revision) implements dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent {
	}

}
