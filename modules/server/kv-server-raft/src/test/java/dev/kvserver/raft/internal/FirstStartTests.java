package dev.kvserver.raft.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import com.google.protobuf.BoolValue;
import dev.kvserver.api.EtcdError;
import dev.kvserver.raft.internal.peer.PeerRefusal;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.options.PeerOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** When a member without a log may start. */
class FirstStartTests {

	private static final Duration LONG = Duration.ofMinutes(1);

	private static final Consumer<Completion> NO_LOG = responding(true);

	private static final Consumer<Completion> NEVER_RUN = responding(false);

	private static final Consumer<Completion> DOWN = failing(EtcdError.TIMEOUT_CONNECTION_LOST);

	/** The responses of the other members by their ids, which start at 1. */
	private final Map<Long, Consumer<Completion>> others = new HashMap<>();

	private final Map<Long, PeerRefusal.Kind> failures = new HashMap<>();

	private final List<Boolean> outcomes = new ArrayList<>();

	private long nanos;

	private static Consumer<Completion> responding(boolean withoutLog) {
		return (response) -> response.done(BoolValue.of(withoutLog));
	}

	private static Consumer<Completion> failing(EtcdError error) {
		return (response) -> response.failed(error.exception());
	}

	private FirstStart create(int size, boolean withMajority) {
		return new FirstStart(LongStream.range(1, size).boxed().toList(),
				PeerOptions.builder(Map.of("a", List.of("http://a:2380"))).startWithMajority(withMajority).build(),
				() -> this.nanos, (id, response) -> this.others.getOrDefault(id, DOWN).accept(response),
				(id) -> Optional.ofNullable(this.failures.get(id)), this.outcomes::add);
	}

	private void askAfter(Duration time, FirstStart start) {
		this.nanos += time.toNanos();
		start.doWork();
	}

	@ParameterizedTest
	@CsvSource({ "3, 3, false, true", "3, 2, false, false", "3, 2, true, true", "3, 1, true, false",
			"2, 1, true, false", "4, 2, true, false", "4, 3, true, true", "5, 2, true, false", "5, 3, true, true" })
	void newClusterNeedsEnoughMembers(int size, int running, boolean withMajority, boolean starts) {
		LongStream.range(1, running).forEach((id) -> this.others.put(id, NO_LOG));
		FirstStart start = create(size, withMajority);
		askAfter(Duration.ZERO, start);
		askAfter(LONG, start);
		assertThat(this.outcomes).isEqualTo(starts ? List.of(true) : List.of());
	}

	@Test
	void majorityWaitsTwoElectionTimeoutsForTheOthers() {
		this.others.put(1L, NO_LOG);
		FirstStart start = create(3, true);
		askAfter(LONG, start);
		askAfter(Duration.ofMillis(1_500), start);
		assertThat(this.outcomes).isEmpty();
		askAfter(Duration.ofMillis(500), start);
		assertThat(this.outcomes).containsExactly(true);
	}

	/** This member may have lost its log, and the other one may never have run. */
	@Test
	void majorityDoesNotFormASecondClusterBesideAMemberWithALog() {
		this.others.put(1L, NO_LOG);
		this.others.put(2L, failing(EtcdError.NO_LEADER));
		FirstStart start = create(3, true);
		askAfter(Duration.ZERO, start);
		this.others.put(2L, DOWN);
		askAfter(LONG, start);
		assertThat(this.outcomes).isEmpty();
		this.others.put(2L, NEVER_RUN);
		askAfter(LONG, start);
		assertThat(this.outcomes).containsExactly(true);
	}

	/** The response of the member with a log is the last one. */
	@Test
	void majorityThatMeetsLateWaitsForTheResponsesOfTheOthers() {
		FirstStart start = create(3, true);
		askAfter(LONG, start);
		this.others.put(1L, NO_LOG);
		this.others.put(2L, failing(EtcdError.NO_LEADER));
		askAfter(LONG, start);
		askAfter(LONG, start);
		assertThat(this.outcomes).isEmpty();
	}

	@Test
	void majorityStartsWhenTheLogOfTheOthersWasDeleted() {
		this.others.put(1L, failing(EtcdError.NO_LEADER));
		FirstStart start = create(3, true);
		askAfter(LONG, start);
		this.others.put(1L, NO_LOG);
		askAfter(LONG, start);
		askAfter(LONG, start);
		assertThat(this.outcomes).containsExactly(true);
	}

	/** It may be a single server whose data was meant for this cluster. */
	@Test
	void majorityWaitsWhileAMemberRunsInAnotherCluster() {
		this.others.put(1L, NO_LOG);
		this.failures.put(2L, PeerRefusal.Kind.OTHER_CLUSTER);
		FirstStart start = create(3, true);
		askAfter(LONG, start);
		askAfter(LONG, start);
		assertThat(this.outcomes).isEmpty();
		this.failures.clear();
		askAfter(LONG, start);
		assertThat(this.outcomes).containsExactly(true);
	}

	@ParameterizedTest
	@CsvSource({ "1, true", "2, false" })
	void newMembersWithOtherOptionsDoNotHoldUpAMajority(int wrong, boolean starts) {
		LongStream.range(1, 4 - wrong).forEach((id) -> this.others.put(id, NO_LOG));
		LongStream.range(4 - wrong, 4).forEach((id) -> this.failures.put(id, PeerRefusal.Kind.OTHER_NEW_CLUSTER));
		askAfter(Duration.ZERO, create(4, false));
		assertThat(this.outcomes).isEqualTo(starts ? List.of(true) : List.of());
	}

	@Test
	void memberThatCannotReachTheLeaderStillHasALog() {
		this.others.put(1L, NO_LOG);
		this.others.put(2L, (response) -> DOWN.accept(FirstStart.forwarded(response)));
		FirstStart start = create(3, true);
		askAfter(LONG, start);
		askAfter(LONG, start);
		assertThat(this.outcomes).isEmpty();
	}

	@Test
	void memberThatTheLeaderKnowsDoesNotStart() {
		this.others.put(1L, failing(EtcdError.MEMBER_EXIST));
		this.others.put(2L, NO_LOG);
		askAfter(LONG, create(3, true));
		assertThat(this.outcomes).containsExactly(false);
	}

}
