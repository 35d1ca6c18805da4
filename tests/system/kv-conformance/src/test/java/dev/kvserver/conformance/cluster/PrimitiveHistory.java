package dev.kvserver.conformance.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.Event.EventType;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * What the users of a counter and a semaphore have seen. The counter is only incremented,
 * so its values give the order of its operations.
 *
 * @param counts the operations of the counter, without those that were refused
 * @param permits the permits that were held
 */
record PrimitiveHistory(List<Count> counts, List<Permit> permits) {

	static final String PREFIX = "shared/";

	static final String COUNTER = "counter";

	static final String SEMAPHORE = "semaphore";

	static final int PERMITS = 2;

	/** Where a client fences off a write whose response is lost. */
	private static final String FENCES = "fences/";

	/** Whether an event concerns the counter or the semaphore. */
	static boolean includes(Event event) {
		String key = event.getKv().getKey().toStringUtf8();
		return key.startsWith(PREFIX) || key.startsWith(FENCES);
	}

	/**
	 * Checks that the counter is linearizable, and that the semaphore was fair and never
	 * had too many holders.
	 * @param events all events of the store, in order
	 * @throws AssertionError if that is not so
	 */
	void verify(List<Event> events) {
		verifyCounter(eventsOf(COUNTER, events));
		verifySemaphore(eventsOf(SEMAPHORE, events));
	}

	private static List<Event> eventsOf(String name, List<Event> events) {
		ByteString prefix = ByteString.copyFromUtf8(PREFIX + name);
		return events.stream().filter((event) -> event.getKv().getKey().startsWith(prefix)).toList();
	}

	private void verifyCounter(List<Event> events) {
		Map<ByteString, Long> cells = new HashMap<>();
		for (Event event : events) {
			long next = Long.parseLong(event.getKv().getValue().toStringUtf8());
			Long previous = cells.put(event.getKv().getKey(), next);
			require(previous == null || next >= previous, "The counter has gone back", event);
		}
		long stored = cells.values().stream().mapToLong(Long::longValue).sum();
		require(stored <= incrementsBefore(Long.MAX_VALUE), "An increment was applied twice", stored);
		Set<Long> results = new HashSet<>();
		List<Count> answered = this.counts.stream().filter((count) -> count.kind() != Kind.UNKNOWN).toList();
		for (Count count : answered) {
			boolean increment = count.kind() == Kind.INCREMENT;
			require(count.value() <= stored, "An increment is lost", count);
			require(!increment || results.add(count.value()), "Two increments have the same result", count);
			require(count.value() <= incrementsBefore(count.returnedNanos()), "An increment was applied twice", count);
			long seen = answered.stream()
				.filter((earlier) -> earlier.returnedNanos() < count.calledNanos())
				.mapToLong(Count::value)
				.max()
				.orElse(0);
			require(count.value() >= seen + (increment ? 1 : 0), "The value " + seen + " was seen before", count);
		}
	}

	private long incrementsBefore(long nanos) {
		return this.counts.stream()
			.filter((count) -> count.kind() != Kind.READ && count.calledNanos() <= nanos)
			.count();
	}

	private void verifySemaphore(List<Event> events) {
		Map<ByteString, Long> created = new HashMap<>();
		Map<Long, Long> deletedByToken = new HashMap<>();
		for (Event event : events) {
			KeyValue key = event.getKv();
			if (event.getType() == EventType.PUT) {
				created.put(key.getKey(), key.getModRevision());
				deletedByToken.put(key.getModRevision(), Long.MAX_VALUE);
			}
			else {
				deletedByToken.put(created.remove(key.getKey()), key.getModRevision());
			}
		}
		Set<Long> tokens = new HashSet<>();
		for (Permit permit : this.permits) {
			require(deletedByToken.containsKey(permit.token()) && tokens.add(permit.token()),
					"A permit has no key of its own", permit);
			long holders = this.permits.stream()
				.filter((other) -> other.fromNanos() <= permit.fromNanos() && permit.fromNanos() <= other.untilNanos())
				.count();
			require(holders <= PERMITS, "There were " + holders + " holders", permit);
			long older = deletedByToken.entrySet()
				.stream()
				.filter((key) -> key.getKey() < permit.token() && key.getValue() > permit.revision())
				.count();
			require(older < PERMITS, "A permit was granted before " + older + " older requests had ended", permit);
		}
	}

	private static void require(boolean condition, String otherwise, Object subject) {
		if (!condition) {
			throw new AssertionError(otherwise + ": " + subject);
		}
	}

	/** The operations of the counter. */
	enum Kind {

		READ, INCREMENT,

		/** An increment with an unknown outcome, and without a value. */
		UNKNOWN

	}

	/** An operation of the counter, and the value that it has returned. */
	record Count(Kind kind, long calledNanos, long returnedNanos, long value) {
	}

	/**
	 * A permit.
	 *
	 * @param token its token
	 * @param fromNanos a time after it was granted
	 * @param untilNanos a later time at which it was still held
	 * @param revision that of a read after it was granted, {@link Long#MAX_VALUE} if the
	 * read has failed
	 */
	record Permit(long token, long fromNanos, long untilNanos, long revision) {
	}

}
