package dev.kvserver.statefulset;

import java.util.List;

import dev.kvserver.statefulset.History.Operation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Shows that the check of the history can fail. */
class PodHistoryTests {

	private static final List<String> DATA = List.of("1 2 1", "2 3 1");

	private static final Operation FIRST = new Operation("app-0", true, 1, 2, 10, 20);

	private static final Operation SECOND = new Operation("app-1", true, 2, 3, 30, 40);

	@Test
	void aReadMayMissAWriteOnlyUntilThatHasEnded() {
		History.verify(List.of(FIRST, SECOND, new Operation("app-2", false, 1, 2, 35, 60)), DATA);
		assertRejected(List.of(FIRST, SECOND, new Operation("app-2", false, 1, 2, 45, 60)), DATA, "has missed");
	}

	@Test
	void aLostWriteIsFoundEvenIfItWasOnlyRead() {
		assertRejected(List.of(FIRST, SECOND), List.of("1 2 1"), "is lost");
		assertRejected(List.of(new Operation("app-2", false, 2, 3, 50, 60)), List.of("1 2 1"), "is lost");
	}

	@Test
	void aWriteOfAnotherClusterIsFound() {
		assertRejected(List.of(FIRST, SECOND, new Operation("app-2", true, 3, 3, 30, 40)), DATA, "is lost");
	}

	@Test
	void aRepeatedWriteIsFound() {
		assertRejected(List.of(FIRST), List.of("1 2 1", "2 4 2"), "executed 2 times");
	}

	@Test
	void aRecoveryOnlyExcusesEarlierOperationsWithLaterRevisions() {
		History history = new History();
		history.loseAfter(2);
		long now = System.nanoTime();
		Operation kept = new Operation("app-0", true, 1, 2, Long.MIN_VALUE, now);
		Operation later = new Operation("app-0", true, 3, 3, now, now);
		List.of(kept, new Operation("app-1", true, 2, 3, Long.MIN_VALUE, now), later).forEach(history::add);
		assertThat(history.operations()).containsExactly(kept, later);
	}

	@Test
	void aLostOrRepeatedVisitIsFound() {
		Visitor.Counts before = new Visitor.Counts(4, 4);
		assertThat(new Visitor.Counts(5, 5).follows(before, 5)).isTrue();
		assertThat(List.of(new Visitor.Counts(4, 5), new Visitor.Counts(5, 4), new Visitor.Counts(5, 6)))
			.noneMatch((each) -> each.follows(before, 5));
	}

	private static void assertRejected(List<Operation> operations, List<String> data, String reason) {
		assertThatThrownBy(() -> History.verify(operations, data)).hasMessageContaining(reason);
	}

}
