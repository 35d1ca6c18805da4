package dev.kvserver.spring.boot.internal.listener;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.client.internal.call.ForwardingListener;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.spring.boot.internal.listener.KvListenerMethod.LeaderOnly;

/**
 * The keys with the positions of the leaders' listeners. No listener receives them, since
 * handling a position would cause the next one to be written.
 */
final class PositionKeys {

	/** No election has this name, since the percent sign of a role is escaped. */
	private static final String LISTENERS = "%listeners/";

	private final ByteString folder;

	/** Takes the prefix of the elections. */
	PositionKeys(String prefix) {
		this.folder = ByteString.copyFromUtf8(prefix + LISTENERS);
	}

	ByteString keyOf(LeaderOnly listener) {
		return this.folder
			.concat(ByteString.copyFromUtf8(KeyNames.escape(listener.role()) + "/" + KeyNames.escape(listener.name())));
	}

	/** Returns the events of all other keys. */
	List<KvEvent> removeFrom(List<KvEvent> events) {
		return events.stream().filter((event) -> !event.key().startsWith(this.folder)).toList();
	}

	/** Returns a listener that passes on the events of all other keys. */
	KvWatchListener hideFrom(KvWatchListener receiver) {
		return new ForwardingListener(receiver) {

			@Override
			public void onEvents(List<KvEvent> events) {
				List<KvEvent> others = removeFrom(events);
				if (!others.isEmpty()) {
					receiver.onEvents(others);
				}
			}

		};
	}

}
