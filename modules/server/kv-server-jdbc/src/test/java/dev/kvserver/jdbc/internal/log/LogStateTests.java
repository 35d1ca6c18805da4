package dev.kvserver.jdbc.internal.log;

import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.LogCheckpoint;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpoint;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.PutRequest;

import static org.assertj.core.api.Assertions.assertThat;

/** The rules for rows. Instance 1 leads in term 1, and instance 2 follows. */
class LogStateTests {

	private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder()
		.setPut(PutRequest.getDefaultInstance())
		.build();

	private LogState log = new LogState(LogCheckpoint.getDefaultInstance());

	private long seq;

	@BeforeEach
	void joinTwoInstances() {
		append(row(1).setJoin(instance(1, 2)).setClaim(1));
		append(row(2).setJoin(instance(2, 2)));
	}

	private static Instance instance(long id, int level) {
		return Instance.newBuilder()
			.setMember(Member.newBuilder().setID(id))
			.setBuild(new Build("test", 1, level, level).encode())
			.setCapacityBytes(100 << 20)
			.build();
	}

	/** Begins a row of an instance that has seen the whole log. */
	private Batch.Builder row(long writer) {
		return Batch.newBuilder().setWriter(writer).setSeen(this.seq).setTerm(this.log.term());
	}

	/** Each row meets a state that was read from a snapshot. */
	private Batch append(Batch.Builder row) {
		this.log = new LogState(this.log.checkpoint());
		return this.log.accept(++this.seq, row.build());
	}

	private static InternalRaftRequest expiry(Long... leases) {
		return InternalRaftRequest.newBuilder()
			.setLeaseExpire(LeaseExpireRequest.newBuilder().addAllIDs(List.of(leases)))
			.build();
	}

	@Test
	void onlyTheFirstOfTwoRowsFromTheSameStateCounts() {
		Batch.Builder lost = row(2).addRequests(PUT);
		append(row(1));
		Batch.Builder repeated = row(2).addRequests(PUT);

		assertThat(append(lost).getRequestsList()).containsExactly(PUT);
		assertThat(append(repeated).getRequestsList()).isEmpty();
		assertThat(append(lost).getRequestsList()).isEmpty();
		assertThat(append(row(2).addRequests(PUT)).getRequestsList()).containsExactly(PUT);
	}

	@Test
	void rowFromBeforeARemovalDoesNotCountAfterIt() {
		Batch.Builder late = row(2).setJoin(instance(2, 2)).addRequests(PUT);
		append(row(1).addLeave(2));

		assertThat(append(row(2).addRequests(PUT)).getRequestsList()).isEmpty();
		assertThat(append(late).getRequestsList()).isEmpty();
		assertThat(append(late).getRequestsList()).isEmpty();
	}

	@Test
	void rowFromALostHistoryOnlyRaisesTheRevision() {
		Batch counting = append(row(2).setSeen(this.seq + 1).addRequests(PUT).setMinRevision(9));

		assertThat(counting.getRequestsList()).isEmpty();
		assertThat(counting.getMinRevision()).isEqualTo(9);
	}

	@Test
	void firstClaimWinsAndEndsTheDecisionsOfThePreviousLeader() {
		Batch.Builder late = row(1).addDecisions(expiry(7L)).addLeave(2).setClaim(2);

		append(row(2).setClaim(2));

		assertThat(append(late).getDecisionsList()).isEmpty();
		assertThat(this.log.leader()).isEqualTo(2);
		assertThat(this.log.instances()).containsOnlyKeys(1L, 2L);
	}

	@Test
	void decisionSparesLeasesThatTheLeaderMayNotHaveSeenRenewedOrGranted() {
		Batch.Builder decided = row(1).addDecisions(expiry(7L, 8L, 9L))
			.addDecisions(InternalRaftRequest.newBuilder()
				.setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder()
					.addCheckpoints(LeaseCheckpoint.newBuilder().setID(7).setRemainingTTL(3))));
		append(row(2).addRequests(LeaseEntries.renewal(7))
			.addRequests(InternalRaftRequest.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(8))));

		Batch counting = append(decided);

		assertThat(counting.getDecisions(0)).isEqualTo(expiry(9L));
		assertThat(counting.getDecisions(1).getLeaseCheckpoint().getCheckpointsList()).isEmpty();
		assertThat(append(row(1).addDecisions(expiry(7L))).getDecisionsList()).containsExactly(expiry(7L));
	}

	@Test
	void formatLevelDoesNotRiseAboveAnInstanceThatHasJustJoined() {
		InternalRaftRequest rise = InternalRaftRequest.newBuilder().setFormatLevel(2).build();
		Batch.Builder decided = row(1).addDecisions(rise);
		append(row(3).setJoin(instance(3, 1)));

		assertThat(append(decided).getDecisionsList())
			.containsExactly(InternalRaftRequest.newBuilder().setNoOp(true).build());
		append(row(3).addLeave(3));
		assertThat(append(row(1).addDecisions(rise)).getDecisionsList()).containsExactly(rise);
	}

	@Test
	void instanceDoesNotJoinIfARiseOfTheQuotaHasOvertakenIt() {
		Batch.Builder late = join(3, 50, 0);
		append(join(4, 100, 80));

		append(late);

		assertThat(this.log.instances()).containsOnlyKeys(1L, 2L, 4L);
		assertThat(this.log.quota().getBytes()).isEqualTo(80 << 20);
	}

	@Test
	void quotaDoesNotRiseAboveAnInstanceThatHasJustJoined() {
		Batch.Builder late = join(4, 100, 80);
		append(join(3, 50, 0));

		append(late);

		assertThat(this.log.quota()).isEqualTo(Quotas.DEFAULT);
		append(row(1).addLeave(3));
		assertThat(this.log.quota()).as("the instance with the setting may be dead").isEqualTo(Quotas.DEFAULT);
		append(row(4));
		assertThat(this.log.quota().getBytes()).isEqualTo(80 << 20);
	}

	@Test
	void lowestSettingAppliesInAnyOrderAndOutlastsItsInstance() {
		append(join(3, 100, 80));
		append(join(4, 100, 60));
		append(join(5, 100, 80));
		assertThat(this.log.quota().getBytes()).isEqualTo(60 << 20);

		append(row(1).addLeave(4).addLeave(3).addLeave(5));

		assertThat(new LogState(this.log.checkpoint()).quota().getBytes()).isEqualTo(60 << 20);
	}

	private Batch.Builder join(long id, long capacityMegabytes, long quotaMegabytes) {
		return row(id).setJoin(instance(id, 2).toBuilder()
			.setCapacityBytes(capacityMegabytes << 20)
			.setSetting(Quotas.of(quotaMegabytes << 20, 0)));
	}

	@Test
	void leaderThatLeavesCanBeReplaced() {
		append(row(1).addLeave(1));

		assertThat(this.log.leader()).isZero();
		assertThat(this.log.lastRows()).containsOnlyKeys(2L);
	}

}
