package dev.kvserver.conformance.coordination;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Records when clients held a lock, and checks this with the history of the store. A
 * client that acquired the lock must have been the first in the queue at that revision,
 * and so must a client with an accepted write. There is only one first client, so there
 * are never two holders at one revision.
 */
final class LockLog {

	private final List<Held> held = new ArrayList<>();

	private final List<Written> written = new ArrayList<>();

	synchronized void held(Held acquired) {
		this.held.add(acquired);
	}

	synchronized void written(Written write) {
		this.written.add(write);
	}

	synchronized int acquisitions() {
		return this.held.size();
	}

	/** Returns the number of accepted or rejected writes. */
	synchronized long writes(boolean accepted) {
		return this.written.stream().filter((write) -> write.accepted() == accepted).count();
	}

	/**
	 * Checks the records.
	 * @param events all events of the store in their order
	 */
	synchronized void check(String prefix, List<Event> events) {
		NavigableMap<Long, List<KeyValue>> queues = queues(prefix, events);
		for (Held acquired : this.held) {
			String first = first(queues, acquired.revision()).map(LockLog::text).orElse("no client");
			require(first.equals(acquired.key()), acquired + ", but then it was " + first);
		}
		long youngest = 0;
		this.written.sort(Comparator.comparingLong(Written::revision));
		for (Written write : this.written) {
			boolean inQueue = queue(queues, write.revision() - (write.accepted() ? 1 : 0)).stream()
				.anyMatch((key) -> key.getCreateRevision() == write.token());
			require(write.accepted() == inQueue, write + ", but the key was " + (inQueue ? "there" : "gone"));
			if (write.accepted()) {
				long first = first(queues, write.revision() - 1).map(KeyValue::getCreateRevision).orElse(0L);
				require(first == write.token(), write + ", but the lock was held with token " + first);
				require(write.token() >= youngest, write + ", after one with token " + youngest);
				youngest = write.token();
			}
		}
	}

	private static void require(boolean condition, String what) {
		if (!condition) {
			throw new AssertionError(what);
		}
	}

	/** Returns the queue at each revision that changed it, with the oldest key first. */
	private static NavigableMap<Long, List<KeyValue>> queues(String prefix, List<Event> events) {
		NavigableMap<Long, List<KeyValue>> queues = new TreeMap<>();
		Map<String, KeyValue> keys = new TreeMap<>();
		for (Event event : events) {
			String key = text(event.getKv());
			if (key.startsWith(prefix)) {
				if (event.getType() == Event.EventType.PUT) {
					keys.put(key, event.getKv());
				}
				else {
					keys.remove(key);
				}
				queues.put(event.getKv().getModRevision(),
						keys.values().stream().sorted(Comparator.comparingLong(KeyValue::getCreateRevision)).toList());
			}
		}
		return queues;
	}

	private static List<KeyValue> queue(NavigableMap<Long, List<KeyValue>> queues, long revision) {
		Map.Entry<Long, List<KeyValue>> then = queues.floorEntry(revision);
		return (then != null) ? then.getValue() : List.of();
	}

	private static Optional<KeyValue> first(NavigableMap<Long, List<KeyValue>> queues, long revision) {
		return queue(queues, revision).stream().findFirst();
	}

	private static String text(KeyValue kv) {
		return kv.getKey().toStringUtf8();
	}

	/**
	 * A client has acquired the lock.
	 *
	 * @param key its key
	 * @param revision the revision of the response
	 */
	record Held(String key, long revision) {

	}

	/**
	 * A client has tried to write while it held the lock.
	 *
	 * @param token the create revision of its key
	 * @param accepted whether the write was accepted
	 * @param revision the revision of the response
	 */
	record Written(long token, boolean accepted, long revision) {

	}

}
