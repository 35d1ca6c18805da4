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
 * What the users of a counter, an adder and a semaphore have seen. The counter is only
 * incremented, so its values give the order of its operations.
 *
 * @param counts the operations of the counter, without those that were refused
 * @param sums those of the adder, whose increments have no value
 * @param permits the permits that were held
 */
record PrimitiveHistory(List<Count> counts, List<Count> sums, List<Permit> permits) {

	static final String PREFIX = "shared/";

	static final String COUNTER = "counter";

	static final String ADDER = "adder";

	static final String SEMAPHORE = "semaphore";

	static final int PERMITS = 2;

	/** Where a client fences off a write whose response is lost. */
	private static final String FENCES = "fences/";

	/** Whether an event concerns the counter, the adder or the semaphore. */
	static boolean includes(Event event) {
		String key = event.getKv().getKey().toStringUtf8();
		return key.startsWith(PREFIX) || key.startsWith(FENCES);
	}

	/**
	 * Checks that counter and adder are linearizable, and that the semaphore was fair and
	 * never had too many holders.
	 * @param events all events of the store, in order
	 * @throws AssertionError if that is not so
	 */
	void verify(List<Event> events) {
		ByteString counter = ByteString.copyFromUtf8(PREFIX + COUNTER);
		verifyCounter(events.stream().filter((event) -> event.getKv().getKey().equals(counter)).toList());
		verifyAdder(eventsOf(ADDER, events));
		verifySemaphore(eventsOf(SEMAPHORE, events));
	}

	private static List<Event> eventsOf(String name, List<Event> events) {
		ByteString prefix = ByteString.copyFromUtf8(PREFIX + name);
		return events.stream().filter((event) -> event.getKv().getKey().startsWith(prefix)).toList();
	}

	private void verifyCounter(List<Event> events) {
		long stored = 0;
		for (Event event : events) {
			long next = Long.parseLong(event.getKv().getValue().toStringUtf8());
			require(next >= stored, "The counter has gone back", event);
			stored = next;
		}
		require(stored <= incrementsBefore(this.counts, Long.MAX_VALUE), "An increment was applied twice", stored);
		Set<Long> results = new HashSet<>();
		List<Count> answered = this.counts.stream().filter((count) -> count.kind() != Kind.UNKNOWN).toList();
		for (Count count : answered) {
			boolean increment = count.kind() == Kind.INCREMENT;
			require(count.value() <= stored, "An increment is lost", count);
			require(!increment || results.add(count.value()), "Two increments have the same result", count);
			require(count.value() <= incrementsBefore(this.counts, count.returnedNanos()),
					"An increment was applied twice", count);
			long seen = answered.stream()
				.filter((earlier) -> earlier.returnedNanos() < count.calledNanos())
				.mapToLong(Count::value)
				.max()
				.orElse(0);
			require(count.value() >= seen + (increment ? 1 : 0), "The value " + seen + " was seen before", count);
		}
	}

	private void verifyAdder(List<Event> events) {
		Map<ByteString, Long> cells = new HashMap<>();
		events.forEach(
				(event) -> cells.put(event.getKv().getKey(), Long.valueOf(event.getKv().getValue().toStringUtf8())));
		long stored = cells.values().stream().mapToLong(Long::longValue).sum();
		verifySum(new Count(Kind.READ, Long.MAX_VALUE, Long.MAX_VALUE, stored));
		this.sums.stream().filter((sum) -> sum.kind() == Kind.READ).forEach(this::verifySum);
	}

	private void verifySum(Count read) {
		List<Count> earlier = this.sums.stream().filter((sum) -> sum.returnedNanos() < read.calledNanos()).toList();
		require(read.value() >= earlier.stream().filter((sum) -> sum.kind() == Kind.INCREMENT).count(),
				"An addition is lost", read);
		require(read.value() <= incrementsBefore(this.sums, read.returnedNanos()), "An addition was applied twice",
				read);
		require(earlier.stream().allMatch((sum) -> sum.value() <= read.value()), "A higher sum was seen before", read);
	}

	private static long incrementsBefore(List<Count> counts, long nanos) {
		return counts.stream().filter((count) -> count.kind() != Kind.READ && count.calledNanos() <= nanos).count();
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
