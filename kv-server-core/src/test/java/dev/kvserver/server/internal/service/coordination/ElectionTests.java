package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3electionpb.LeaderResponse;
import dev.kvserver.proto.v3electionpb.ProclaimRequest;
import dev.kvserver.proto.v3electionpb.ResignRequest;
import dev.kvserver.server.TestCall;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Section 2.14: Campaign, Proclaim, Leader, Observe and Resign. */
class ElectionTests {

	private static final LeaderRequest NAME = LeaderRequest.newBuilder().setName(utf8("e")).build();

	private final CoordinationServer server = new CoordinationServer();

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void firstCandidateLeadsImmediately() {
		CampaignResponse won = this.server.election().campaign(campaign(this.server.lease(0x1f), "a"));
		assertThat(won.getLeader())
			.isEqualTo(LeaderKey.newBuilder().setName(utf8("e")).setKey(utf8("e/1f")).setRev(2).setLease(0x1f).build());
		assertThat(won.getHeader().getRevision()).isEqualTo(2);
		assertThat(this.server.election().leader(NAME).getKv().getValue()).isEqualTo(utf8("a"));
	}

	/** "The response header is that of the first txn, not of winning." */
	@Test
	void theNextCandidateLeadsWhenTheFirstResigns() throws Exception {
		CampaignResponse first = this.server.election().campaign(campaign(this.server.lease(1), "a"));
		ListenableFuture<CampaignResponse> second = this.server.electionLater()
			.campaign(campaign(this.server.lease(2), "b"));
		this.server.awaitKeys(2);
		assertThat(second.isDone()).isFalse();
		this.server.election().resign(ResignRequest.newBuilder().setLeader(first.getLeader()).build());
		assertThat(second.get().getHeader().getRevision()).isEqualTo(3);
		assertThat(second.get().getLeader().getRev()).isEqualTo(3);
		assertThat(this.server.election().leader(NAME).getKv().getValue()).isEqualTo(utf8("b"));
	}

	@Test
	void cancelledCandidateDeletesItsKey() throws Exception {
		this.server.election().campaign(campaign(this.server.lease(1), "a"));
		ListenableFuture<CampaignResponse> leaving = this.server.electionLater()
			.campaign(campaign(this.server.lease(2), "b"));
		this.server.awaitKeys(2);
		leaving.cancel(true);
		this.server.awaitKeys(1);
		assertThat(this.server.election().leader(NAME).getKv().getValue()).isEqualTo(utf8("a"));
	}

	@Test
	void campaigningAgainProclaimsTheNewValue() {
		CampaignResponse first = this.server.election().campaign(campaign(this.server.lease(1), "a"));
		CampaignResponse again = this.server.election().campaign(campaign(1, "b"));
		assertThat(again.getLeader()).isEqualTo(first.getLeader());
		assertThat(this.server.election().leader(NAME).getKv().getValue()).isEqualTo(utf8("b"));
	}

	@Test
	void onlyTheLeaderProclaims() {
		CampaignResponse won = this.server.election().campaign(campaign(this.server.lease(1), "a"));
		ProclaimRequest proclaim = ProclaimRequest.newBuilder().setLeader(won.getLeader()).setValue(utf8("b")).build();
		assertThat(this.server.election().proclaim(proclaim).getHeader().getRevision()).isEqualTo(3);
		LeaderKey other = won.getLeader().toBuilder().setRev(9).build();
		assertThatThrownBy(() -> this.server.election().proclaim(proclaim.toBuilder().setLeader(other).build()))
			.hasMessage("UNKNOWN: election: not leader");
		assertThatThrownBy(() -> this.server.election().proclaim(ProclaimRequest.getDefaultInstance()))
			.hasMessage("UNKNOWN: \"leader\" field must be provided");
	}

	@Test
	void proclaimingWithoutALeaseKeepsTheLeaseOfTheLeader() {
		LeaderKey leader = this.server.election().campaign(campaign(this.server.lease(1), "a")).getLeader();
		this.server.election()
			.proclaim(ProclaimRequest.newBuilder()
				.setLeader(leader.toBuilder().clearLease())
				.setValue(utf8("b"))
				.build());
		KeyValue proclaimed = this.server.election().leader(NAME).getKv();
		assertThat(proclaimed.getValue()).isEqualTo(utf8("b"));
		assertThat(proclaimed.getLease()).isOne();
	}

	@Test
	void resigningTwiceIsAllowed() {
		CampaignResponse won = this.server.election().campaign(campaign(this.server.lease(1), "a"));
		ResignRequest resign = ResignRequest.newBuilder().setLeader(won.getLeader()).build();
		assertThat(this.server.election().resign(resign).getHeader().getRevision()).isEqualTo(3);
		assertThat(this.server.election().resign(resign).getHeader().getRevision()).isEqualTo(3);
		assertThatThrownBy(() -> this.server.election().resign(ResignRequest.getDefaultInstance()))
			.hasMessage("UNKNOWN: \"leader\" field must be provided");
	}

	@Test
	void withoutCandidatesThereIsNoLeader() {
		assertThatThrownBy(() -> this.server.election().leader(NAME)).hasMessage("UNKNOWN: election: no leader");
		assertThatThrownBy(() -> this.server.election().campaign(campaign(77, "a")))
			.hasMessage("UNKNOWN: etcdserver: requested lease not found");
	}

	@Test
	void observerReceivesEachLeaderAndItsValues() throws Exception {
		TestCall<?, LeaderResponse> observer = this.server.observe(NAME);
		CampaignResponse first = this.server.election().campaign(campaign(this.server.lease(1), "a"));
		assertLeader(observer, "a", 2);
		this.server.election()
			.proclaim(ProclaimRequest.newBuilder().setLeader(first.getLeader()).setValue(utf8("b")).build());
		assertLeader(observer, "b", 3);
		ListenableFuture<CampaignResponse> second = this.server.electionLater()
			.campaign(campaign(this.server.lease(2), "c"));
		this.server.awaitKeys(2);
		this.server.revoke(1);
		assertLeader(observer, "c", 4);
		this.server.revoke(second.get().getLeader().getLease());
		this.server.election().campaign(campaign(this.server.lease(3), "d"));
		assertLeader(observer, "d", 7);
		observer.cancel();
		assertThat(observer.status().getCode()).isEqualTo(Status.Code.CANCELLED);
	}

	/** As in etcd, the candidate's key remains until its lease expires. */
	@Test
	void candidatesAndObserversFailWhenTheServerStops() throws Exception {
		this.server.election().campaign(campaign(this.server.lease(1), "a"));
		TestCall<?, LeaderResponse> observer = this.server.observe(NAME);
		assertLeader(observer, "a", 2);
		ListenableFuture<CampaignResponse> waiting = this.server.electionLater()
			.campaign(campaign(this.server.lease(2), "b"));
		this.server.awaitKeys(2);
		this.server.drain();
		assertThatThrownBy(() -> waiting.get(60, TimeUnit.SECONDS))
			.hasRootCauseMessage("UNAVAILABLE: etcdserver: server stopped");
		assertThat(observer.status().asException()).hasMessage("UNAVAILABLE: etcdserver: server stopped");
		assertThat(this.server.keysInside()).isEqualTo(2);
	}

	private static void assertLeader(TestCall<?, LeaderResponse> observer, String value, long revision)
			throws InterruptedException {
		KeyValue leader = observer.next().getKv();
		assertThat(leader.getValue()).isEqualTo(utf8(value));
		assertThat(leader.getModRevision()).isEqualTo(revision);
	}

	private static CampaignRequest campaign(long lease, String value) {
		return CampaignRequest.newBuilder().setName(utf8("e")).setLease(lease).setValue(utf8(value)).build();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
