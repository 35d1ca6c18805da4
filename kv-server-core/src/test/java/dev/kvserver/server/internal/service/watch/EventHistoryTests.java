package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import dev.kvserver.proto.mvccpb.KeyValue;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** {@link EventHistory}. */
class EventHistoryTests {

	/** The example in the Javadoc. */
	@Test
	void oldRevisionsAreDroppedAndGapsClearIt() {
		EventHistory history = new EventHistory(4, Long.MAX_VALUE);
		for (long revision = 7; revision <= 11; revision++) {
			history.append(revision(revision, 1));
		}
		assertThat(history.contains(7)).isFalse();
		assertThat(revisions(history, 8)).containsExactly(8L, 9L, 10L, 11L);
		history.append(revision(13, 1));
		assertThat(history.contains(11)).isFalse();
		assertThat(history.contains(12)).isFalse();
		assertThat(revisions(history, 13)).containsExactly(13L);
		assertThat(history.contains(14)).isFalse();
	}

	@Test
	void newestRevisionIsKeptUnlessItExceedsTheMemory() {
		EventHistory history = new EventHistory(4, 100_000);
		history.append(revision(2, 1));
		history.append(revision(3, 100));
		assertThat(history.contains(2)).isFalse();
		assertThat(revisions(history, 3)).containsExactly(3L);
		assertThat(history.at(3).events()).hasSize(100);
		history.append(revision(4, 1));
		assertThat(history.contains(3)).isFalse();
		assertThat(revisions(history, 4)).containsExactly(4L);
		history.append(revision(5, 1_000));
		assertThat(history.contains(5)).isFalse();
		history.append(revision(6, 1));
		assertThat(revisions(history, 6)).containsExactly(6L);
	}

	@Test
	void ringGrowsWithoutLoss() {
		EventHistory history = new EventHistory(1_000, Long.MAX_VALUE);
		for (long revision = 50; revision < 2_050; revision++) {
			history.append(revision(revision, 1));
		}
		assertThat(revisions(history, 1_050)).hasSize(1_000).startsWith(1_050L).endsWith(2_049L);
	}

	@Test
	void eventIsFoundByItsPositionAndItsKey() {
		EventHistory history = new EventHistory(1_000, Long.MAX_VALUE);
		history.append(revision(2, 10));
		assertThat(history.find(2, 3, WatchFixture.bytes("k3"))).isSameAs(history.at(2).events().get(3));
		assertThat(history.find(2, 3, WatchFixture.bytes("k4"))).isNull();
		assertThat(history.find(2, 10, WatchFixture.bytes("k10"))).isNull();
		assertThat(history.find(3, 3, WatchFixture.bytes("k3"))).isNull();
	}

	private static List<Long> revisions(EventHistory history, long from) {
		assertThat(history.contains(from)).isTrue();
		return LongStream.iterate(from, history::contains, (revision) -> revision + 1)
			.mapToObj(history::at)
			.map(RevisionEvents::revision)
			.toList();
	}

	private static RevisionEvents revision(long revision, int eventCount) {
		List<WatchEvent> events = new ArrayList<>();
		for (int i = 0; i < eventCount; i++) {
			KeyValue kv = KeyValue.newBuilder().setKey(WatchFixture.string("k" + i)).setModRevision(revision).build();
			events.add(WatchEvent.stored(revision, kv.getKey().toByteArray(), kv.toByteArray()));
		}
		return new RevisionEvents(revision, events);
	}

}
