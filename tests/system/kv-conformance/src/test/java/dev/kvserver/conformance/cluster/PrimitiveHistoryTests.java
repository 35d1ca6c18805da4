package dev.kvserver.conformance.cluster;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.cluster.PrimitiveHistory.Count;
import dev.kvserver.conformance.cluster.PrimitiveHistory.Kind;
import dev.kvserver.conformance.cluster.PrimitiveHistory.Permit;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.Event.EventType;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The check of counters and semaphores rejects wrong histories. */
class PrimitiveHistoryTests {

	private static final Count FIRST = new Count(Kind.INCREMENT, 0, 1, 1);

	/** Three requests, of which the oldest ends at revision 5. */
	private static final List<Event> REQUESTS = List.of(event(EventType.PUT, "semaphore/a", "2", 2),
			event(EventType.PUT, "semaphore/b", "2", 3), event(EventType.PUT, "semaphore/c", "2", 4),
			event(EventType.DELETE, "semaphore/a", "", 5));

	private static Event event(EventType type, String key, String value, long revision) {
		return Event.newBuilder()
			.setType(type)
			.setKv(KeyValue.newBuilder()
				.setKey(ByteString.copyFromUtf8(PrimitiveHistory.PREFIX + key))
				.setValue(ByteString.copyFromUtf8(value))
				.setModRevision(revision))
			.build();
	}

	private static void verifyCounter(int stored, Count... counts) {
		new PrimitiveHistory(List.of(counts), List.of())
			.verify(List.of(event(EventType.PUT, "counter", Integer.toString(stored), 2)));
	}

	private static void verifyThird(Permit third) {
		new PrimitiveHistory(List.of(), List.of(new Permit(2, 0, 10, 2), new Permit(3, 1, 20, 3), third))
			.verify(REQUESTS);
	}

	@Test
	void counterMustBeLinearizable() {
		verifyCounter(2, FIRST, new Count(Kind.UNKNOWN, 2, 3, 0), new Count(Kind.READ, 4, 5, 1));
		assertThatThrownBy(() -> verifyCounter(2, FIRST)).hasMessageContaining("twice");
		assertThatThrownBy(() -> verifyCounter(0, FIRST)).hasMessageContaining("lost");
		assertThatThrownBy(() -> verifyCounter(1, FIRST, FIRST)).hasMessageContaining("same result");
		assertThatThrownBy(() -> verifyCounter(1, FIRST, new Count(Kind.READ, 2, 3, 0))).hasMessageContaining("seen");
	}

	@Test
	void counterIsTheSumOfItsCells() {
		List<Event> cells = List.of(event(EventType.PUT, "counter", "1", 2),
				event(EventType.PUT, "counter/cell-00", "1", 3));
		new PrimitiveHistory(List.of(FIRST, new Count(Kind.INCREMENT, 2, 3, 2)), List.of()).verify(cells);
		assertThatThrownBy(() -> new PrimitiveHistory(List.of(FIRST), List.of()).verify(cells))
			.hasMessageContaining("twice");
	}

	@Test
	void semaphoreMustBeFairAndLimitItsHolders() {
		verifyThird(new Permit(4, 11, 12, 5));
		assertThatThrownBy(() -> verifyThird(new Permit(4, 9, 12, 5))).hasMessageContaining("3 holders");
		assertThatThrownBy(() -> verifyThird(new Permit(4, 11, 12, 4))).hasMessageContaining("older requests");
		assertThatThrownBy(() -> verifyThird(new Permit(3, 11, 12, 5))).hasMessageContaining("no key");
	}

}
