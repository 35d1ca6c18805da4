package dev.kvserver.client.watch;

import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * The records that implement watch events. Each is named after its interface, so that
 * {@code toString()} prints the interface's name.
 */
final class WatchRecords {

	private WatchRecords() {
	}

	record KvEvent(dev.kvserver.client.watch.KvEvent.Type type, KvEntry entry,
			@Nullable KvEntry previous) implements dev.kvserver.client.watch.KvEvent {

	}

}
