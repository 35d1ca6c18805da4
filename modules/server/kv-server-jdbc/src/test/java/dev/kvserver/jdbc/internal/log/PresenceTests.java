package dev.kvserver.jdbc.internal.log;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.LogCheckpoint;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.replication.consensus.Leadership;

import static org.assertj.core.api.Assertions.assertThat;

/** What the leader does after the database was silent. Instance 1 is this one. */
class PresenceTests {

	private static final Instance SELF = instance(1);

	private final LogState log = new LogState(LogCheckpoint.newBuilder()
		.setTerm(1)
		.setLeader(1)
		.addAllInstances(List.of(SELF, instance(2)))
		.putAllLastRows(Map.of(1L, 1L, 2L, 2L))
		.build());

	private final DatabaseContact contact = new DatabaseContact(0);

	private final Presence presence = new Presence(SELF, this.log, new Leadership(1, 1), this.contact);

	private long nowNanos;

	private static Instance instance(long id) {
		return Instance.newBuilder().setMember(Member.newBuilder().setID(id)).build();
	}

	/** Returns the row that is sent after a time, in a round that succeeds. */
	private Batch roundAfter(long millis) {
		this.nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
		Batch.Builder row = Batch.newBuilder();
		this.presence.addTo(row, this.nowNanos);
		this.presence.update(this.nowNanos, this.contact.succeeded(this.nowNanos, true));
		return row.build();
	}

	@Test
	void stallDelaysDecisionsAndRepeatedStallsMakeTheLeaderOfferToResign() {
		assertThat(roundAfter(0).getTerm()).isEqualTo(1);

		assertThat(roundAfter(2_000)).isEqualTo(Batch.getDefaultInstance());
		assertThat(roundAfter(600).getTerm()).isEqualTo(1);
		assertThat(roundAfter(2_100).getGivesWay()).isFalse();
		assertThat(roundAfter(0).getGivesWay()).isTrue();
	}

	@Test
	void silenceOnlyCountsWhileTheDatabaseAnswers() {
		roundAfter(0);
		IntStream.range(0, 6).forEach((i) -> roundAfter(2_900));
		IntStream.range(0, 7).forEach((i) -> assertThat(roundAfter(500).getLeaveList()).isEmpty());

		IntStream.range(0, 2).forEach((i) -> roundAfter(500));
		assertThat(roundAfter(0).getLeaveList()).containsExactly(2L);
	}

}
