package dev.kvserver.server.internal.replication.consensus;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.support.loop.ManualClock;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class PendingProposalsTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(7);

	private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder()
		.setHeader(RequestHeader.newBuilder().setUsername("user").setAuthRevision(3))
		.setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")))
		.build();

	private final ManualClock clock = new ManualClock(0);

	private final List<InternalRaftRequest> sent = new ArrayList<>();

	private final List<Long> terms = new ArrayList<>();

	private final List<String> outcomes = new ArrayList<>();

	private final PendingProposals proposals = new PendingProposals(0x0102030405060708L, 1L << 41, this::send, () -> 0,
			() -> 0, LogLimits.DEFAULTS, this.clock, TIMEOUT.toNanos(),
			(since) -> (since == 0) ? EtcdError.TIMEOUT_LEADER_FAILED : EtcdError.TIMEOUT);

	@Test
	void entryCompletesItsProposalOnce() {
		propose("a");
		propose("b");
		InternalRaftRequest second = this.sent.get(1);
		assertThat(second.toBuilder().setHeader(PUT.getHeader()).build()).isEqualTo(PUT);
		assertThat(second.getHeader().toBuilder().clearID().build()).isEqualTo(PUT.getHeader());
		LogEntry entry = requireNonNull(this.proposals.take(ids().get(1), 4, 2));
		assertThat(entry).isEqualTo(new LogEntry(4, 2, second, entry.completion()));
		requireNonNull(entry.completion()).done(EmptyResponse.getDefaultInstance());
		assertThat(this.proposals.take(ids().get(1), 5, 2)).isNull();
		assertThat(this.proposals.take(0, 6, 2)).isNull();
		assertThat(this.outcomes).containsExactly("b");
	}

	@Test
	void unknownFieldsAreNotSentToTheLeader() {
		UnknownFieldSet unknown = UnknownFieldSet.newBuilder().mergeVarintField(5_000, 1).build();
		this.proposals.propose(PUT.toBuilder().setPut(PUT.getPut().toBuilder().setUnknownFields(unknown)).build(),
				outcome("a"));
		assertThat(this.sent).extracting(InternalRaftRequest::getPut).containsExactly(PUT.getPut());
	}

	@Test
	void idsContainTheMemberAndAreUnique() {
		for (int i = 0; i < 300; i++) {
			propose("a");
		}
		assertThat(new HashSet<>(ids())).hasSize(300).allMatch((id) -> id >>> 48 == 0x0708);
	}

	@Test
	void onlyProposalsOfALeaderAreSentWithATerm() {
		propose("a");
		this.proposals.ofLeader(7).propose(PUT, outcome("b"));
		propose("c");
		assertThat(this.terms).containsExactly(PendingProposals.ANY_TERM, 7L, PendingProposals.ANY_TERM);
	}

	@Test
	void onlyProposalsThatWereNotAcceptedAreSentAgain() {
		propose("a");
		propose("b");
		this.proposals.notTaken(ids().get(0));
		this.proposals.doWork();
		this.proposals.doWork();
		assertThat(this.sent).hasSize(3);
		assertThat(ids().get(2)).isEqualTo(ids().get(0));
	}

	@Test
	void proposalIsSentOnceMoreWhenItsTermHasEndedWithoutIt() {
		List.of("lost", "later", "unbound").forEach(this::propose);
		long lost = ids().get(0);
		this.proposals.bind(lost, 2);
		this.proposals.bind(ids().get(1), 3);
		this.proposals.applied(2);
		this.proposals.doWork();
		assertThat(this.sent).hasSize(3);
		this.proposals.applied(3);
		this.proposals.doWork();
		assertThat(this.proposals.notTaken(lost)).as("a late refusal of the first attempt").isFalse();
		this.proposals.doWork();
		assertThat(ids()).hasSize(4).doesNotHaveDuplicates();
		assertThat(this.sent.get(3).getHeader().getUsername()).isEqualTo("user");
		requireNonNull(requireNonNull(this.proposals.take(ids().get(3), 4, 3)).completion())
			.done(EmptyResponse.getDefaultInstance());
		assertThat(this.outcomes).containsExactly("lost");
	}

	@Test
	void leaderThatRejectsProposalsIsNotFloodedWithThem() {
		propose("a");
		assertThat(this.proposals.notTaken(ids().get(0))).isTrue();
		this.proposals.doWork();
		assertThat(this.proposals.notTaken(ids().get(0))).isTrue();
		assertThat(this.proposals.notTaken(ids().get(0))).isFalse();
		this.proposals.doWork();
		assertThat(this.sent).hasSize(2);
		this.clock.advance(Duration.ofNanos(this.proposals.idleNanos()));
		this.proposals.doWork();
		assertThat(this.sent).hasSize(3);
	}

	@Test
	void newLeaderReceivesProposalsAtOnce() {
		propose("a");
		this.proposals.notTaken(ids().get(0));
		this.proposals.doWork();
		this.proposals.notTaken(ids().get(0));
		this.proposals.leaderChanged();
		this.proposals.doWork();
		assertThat(this.sent).hasSize(3);
	}

	@Test
	void proposalTimesOutWithTheCause() {
		propose("a");
		this.clock.advance(TIMEOUT.minusNanos(1));
		propose("b");
		assertThat(this.proposals.doWork()).isZero();
		this.clock.advance(Duration.ofNanos(1));
		assertThat(this.proposals.doWork()).isEqualTo(1);
		assertThat(this.outcomes)
			.containsExactly("a: etcdserver: request timed out, possibly due to previous leader failure");
		assertThat(this.proposals.take(ids().get(0), 4, 2)).isNull();
		this.clock.advance(TIMEOUT);
		this.proposals.doWork();
		assertThat(this.outcomes).last().isEqualTo("b: etcdserver: request timed out");
	}

	@Test
	void proposalWithoutALeaderFailsLikeInEtcd() {
		propose("a");
		this.proposals.notTaken(ids().get(0));
		this.clock.advance(TIMEOUT);
		this.proposals.doWork();
		assertThat(this.outcomes).containsExactly("a: context deadline exceeded");
	}

	@Test
	void rejectionsAreReportedAndStoppingRejectsAllProposals() {
		propose("a");
		propose("b");
		this.proposals.refuse(ids().get(0), EtcdError.TOO_MANY_REQUESTS.exception());
		this.proposals.stop();
		propose("c");
		assertThat(this.outcomes).containsExactly("a: etcdserver: too many requests", "b: etcdserver: server stopped",
				"c: etcdserver: server stopped");
		assertThat(this.proposals.metrics().pending().value()).isZero();
	}

	/** This includes requests of disconnected clients, which no other limit counts. */
	@Test
	void sizeOfPendingProposalsIsLimited() {
		InternalRaftRequest large = InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[1 << 20])))
			.build();
		for (int i = 0; i < 64; i++) {
			propose(large, "a");
		}
		assertThat(this.sent).hasSize(63);
		assertThat(this.outcomes).containsExactly("a: etcdserver: too many requests");
		this.proposals.refuse(ids().get(0), EtcdError.TIMEOUT.exception());
		propose(large, "b");
		assertThat(this.sent).hasSize(64);
	}

	private void send(long id, InternalRaftRequest request, long term) {
		assertThat(request.getHeader().getID()).isEqualTo(id);
		this.sent.add(request);
		this.terms.add(term);
	}

	private List<Long> ids() {
		return this.sent.stream().map((request) -> request.getHeader().getID()).toList();
	}

	private void propose(String name) {
		propose(PUT, name);
	}

	private void propose(InternalRaftRequest request, String name) {
		this.proposals.propose(request, outcome(name));
	}

	private Completion outcome(String name) {
		return Completion.of((response) -> this.outcomes.add(name),
				(failure) -> this.outcomes.add(name + ": " + failure.getMessage()));
	}

}
