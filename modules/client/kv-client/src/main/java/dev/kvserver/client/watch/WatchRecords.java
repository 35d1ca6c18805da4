package dev.kvserver.client.watch;

import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * The records behind the events of watches. They have the names of their interfaces,
 * which {@code toString()} prints.
 */
final class WatchRecords {

	private WatchRecords() {
	}

	record KvEvent(dev.kvserver.client.watch.KvEvent.Type type, KvEntry entry,
			@Nullable KvEntry previous) implements dev.kvserver.client.watch.KvEvent {

	}

}
