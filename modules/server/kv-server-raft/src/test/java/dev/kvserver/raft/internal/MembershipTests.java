package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvServerStatus;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Servers that are added to a cluster and removed from it. */
@Tag("integration")
class MembershipTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void start() {
		this.cluster = new ServerCluster(this.directory, 1).startAll();
		awaitFounded();
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	/** Until the log contains the first member, all changes of members are rejected. */
	private void awaitFounded() {
		MemberRemoveRequest unknown = MemberRemoveRequest.newBuilder().setID(1).build();
		await("changes of members").until(() -> {
			try {
				call(0, (stub) -> stub.memberRemove(unknown));
				return false;
			}
			catch (StatusRuntimeException ex) {
				return String.valueOf(ex.getMessage()).contains("member not found");
			}
		});
	}

	@Test
	void clusterGrowsToThreeAndLosesItsFirstMember() {
		put(0);
		for (int member = 1; member < 3; member++) {
			this.cluster.add();
			add(member, false);
			this.cluster.start(member, (peers) -> peers.existing(true));
			awaitVoters(member + 1);
			awaitKey(member);
		}
		long first = this.cluster.get(0).status().memberId();
		assertThat(remove(1, first).getMembersList()).hasSize(2);
		await("the end of the removed member").until(() -> !this.cluster.get(0).health().up());
		this.cluster.stop(0);
		assertThatThrownBy(() -> this.cluster.launch(0))
			.hasMessageStartingWith("the member has been permanently removed from the cluster");
		put(1);
		put(2);
		assertThat(members(1)).extracting(Member::getName).containsExactlyInAnyOrder("app-1", "app-2");
	}

	/** The etcd command stops when its member is removed. */
	@Test
	void secondMemberContinuesWhenTheLeaderIsRemovedAndStopsAtOnce() {
		this.cluster.add();
		add(1, false);
		this.cluster.start(1, (peers) -> peers.existing(true));
		awaitVoters(2);
		int leader = this.cluster.leader();
		long removed = this.cluster.get(leader).status().memberId();
		remove(1 - leader, removed);
		this.cluster.stop(leader);
		put(1 - leader);
		assertThat(members(1 - leader)).hasSize(1);
	}

	/** It could vote against entries that it has acknowledged. */
	@Test
	void memberWithoutItsDataIsRejected() throws IOException {
		this.cluster.close();
		this.cluster = new ServerCluster(this.directory.resolve("three"), 3).startAll();
		put(0);
		this.cluster.lose(1);
		assertThatThrownBy(() -> this.cluster.launch(1)).hasMessageContaining("has already been bootstrapped");
		long lost = members(0).stream()
			.filter((member) -> member.getName().equals("app-1"))
			.findFirst()
			.orElseThrow()
			.getID();
		remove(0, lost);
		add(1, false);
		this.cluster.start(1, (peers) -> peers.existing(true));
		awaitVoters(3);
		awaitKey(1);
	}

	@Test
	void memberVotesForOneThatWasAddedWhileItWasDown() {
		this.cluster.close();
		this.cluster = new ServerCluster(this.directory.resolve("four"), 3).startAll();
		awaitFounded();
		put(0);
		long removed = this.cluster.get(2).status().memberId();
		this.cluster.add();
		long added = eventually("a learner", () -> add(3, true)).getID();
		this.cluster.launch(3, (peers) -> peers.existing(true));
		awaitKey(3);
		this.cluster.stop(1);
		eventually("its promotion", () -> {
			promote(added);
			return true;
		});
		eventually("the removal of a member",
				() -> call(0, (stub) -> stub.memberRemove(MemberRemoveRequest.newBuilder().setID(removed).build())));
		this.cluster.stop(2);
		this.cluster.moveLeader(3);
		this.cluster.stop(0);
		this.cluster.awaitNoLeader();
		this.cluster.start(1);
		put(3);
	}

	/** Repeats a call while the cluster refuses it. */
	private static <T> T eventually(String what, Supplier<T> call) {
		return await(what).ignoreException(StatusRuntimeException.class).until(call::get, (result) -> true);
	}

	/** Enough of them must be left even if the new one does not start. */
	@Test
	void membersCanBeAddedWhileOneOfFiveIsDown() {
		this.cluster.close();
		this.cluster = new ServerCluster(this.directory.resolve("five"), 5).startAll();
		put(0);
		this.cluster.stop(3, 4);
		awaitRefusal("unhealthy cluster");
		this.cluster.launch(4);
		awaitRefusal("Peer URLs already exists");
	}

	/** The URL is in use, so nothing is added if the cluster is healthy enough. */
	private void awaitRefusal(String reason) {
		MemberAddRequest used = MemberAddRequest.newBuilder()
			.addPeerURLs(this.cluster.url(0))
			.setIsLearner(true)
			.build();
		await(reason).until(() -> {
			try {
				call(0, (stub) -> stub.memberAdd(used));
				return false;
			}
			catch (StatusRuntimeException ex) {
				return String.valueOf(ex.getMessage()).contains(reason);
			}
		});
	}

	@Test
	void memberIsAddedBesideOneThatHasNotStartedOnlyWithoutTheStrictCheck() {
		add(this.cluster.add(), false);
		int third = this.cluster.add();
		assertThatThrownBy(() -> add(third, false)).hasMessageContaining("not enough started members");
		this.cluster.stop(0);
		this.cluster.start(0, (peers) -> peers.strictReconfigCheck(false));
		awaitFounded();
		Member added = add(third, false);
		assertThat(members(0)).hasSize(3).extracting(Member::getID).contains(added.getID());
	}

	@Test
	void serverThatIsNotAMemberIsRejected() {
		this.cluster.add();
		assertThatThrownBy(() -> this.cluster.launch(1)).hasMessageContaining("belongs to the cluster");
	}

	/** Tests cannot define host names, so the addresses are written in another way. */
	@Test
	void memberJoinsWithOtherUrlsForTheSameAddresses() {
		put(0);
		int added = this.cluster.add();
		MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(mappedUrl(added)).build();
		long id = call(0, (stub) -> stub.memberAdd(request)).getMember().getID();
		PeerOptions peers = PeerOptions
			.builder(Map.of("app-0", List.of(mappedUrl(0)), "app-1", List.of(this.cluster.url(added))))
			.existing(true)
			.build();
		this.cluster.customize((options) -> {
			ClusterOptions own = options.build().cluster();
			return options.cluster(ClusterOptions.builder()
				.peerUrls(own.peerUrls())
				.token(own.token())
				.port(own.port())
				.peers(peers)
				.build());
		});
		this.cluster.start(added);
		awaitVoters(2);
		awaitKey(added);
		assertThat(this.cluster.get(added).status().memberId()).isEqualTo(id);
	}

	private String mappedUrl(int member) {
		return "http://[::ffff:" + this.cluster.host(member) + "]:" + this.cluster.address(member).getPort();
	}

	/** Clients can add such members, as with etcd. */
	@Test
	void memberStartsBesideOneWithAnUnusableUrl() {
		call(0, (stub) -> stub.memberAdd(MemberAddRequest.newBuilder().addPeerURLs("http://under_score:2380").build()));
		this.cluster.stop(0);
		this.cluster.launch(0);
		put(0);
		assertThat(members(0)).hasSize(2);
	}

	@Test
	void learnerIsOnlyPromotedWhenItHasTheLog() {
		put(0);
		int learner = this.cluster.add();
		long id = add(learner, true).getID();
		assertThatThrownBy(() -> promote(id)).isInstanceOf(StatusRuntimeException.class)
			.hasMessageContaining("can only promote a learner member which is in sync with leader");
		this.cluster.openWith(EmptyWebUi::open);
		this.cluster.launch(learner, (peers) -> peers.existing(true));
		await("the learner's data").until(
				() -> this.cluster.get(learner).status().appliedIndex() == this.cluster.get(0).status().appliedIndex());
		for (String method : List.of("overview", "load", "children")) {
			await().untilAsserted(() -> assertThat(
					EmptyWebUi.post(this.cluster.get(learner), "", "/ui/api/inspect/" + method, "{}").statusCode())
				.isEqualTo(200));
		}
		await("its promotion").until(() -> {
			try {
				promote(id);
				return true;
			}
			catch (StatusRuntimeException ex) {
				assertThat(ex).hasMessageContaining("in sync with leader");
				return false;
			}
		});
		awaitVoters(2);
		assertThat(count(learner)).isEqualTo(1);
	}

	@Test
	void standaloneServerBecomesTheFirstMember() {
		this.cluster.close();
		this.cluster = new ServerCluster(this.directory.resolve("other"), 0);
		this.cluster.add();
		this.cluster.launchAlone(0);
		put(0);
		long id = this.cluster.get(0).status().memberId();
		this.cluster.stop(0);
		this.cluster.start(0);
		assertThat(this.cluster.get(0).status().memberId()).isEqualTo(id);
		assertThat(count(0)).isEqualTo(1);
		this.cluster.add();
		add(1, false);
		this.cluster.start(1, (peers) -> peers.existing(true));
		awaitVoters(2);
		awaitKey(1);
		put(1);
	}

	@Test
	void memberContinuesAloneWithForceNewCluster() {
		put(0);
		this.cluster.add();
		add(1, false);
		this.cluster.start(1, (peers) -> peers.existing(true));
		awaitVoters(2);
		this.cluster.stop(1, 0);
		// The first start may end before the others are removed from the state.
		this.cluster.launch(0, (peers) -> peers.forceNewCluster(true));
		this.cluster.stop(0);
		this.cluster.launch(0, (peers) -> peers.forceNewCluster(true));
		put(0);
		assertThat(members(0)).hasSize(1);
		this.cluster.stop(0);
		this.cluster.launch(0);
		put(0);
		assertThat(members(0)).hasSize(1);
	}

	@Test
	void memberWithALearnerContinuesAloneWithForceNewCluster() {
		put(0);
		this.cluster.add();
		add(1, true);
		this.cluster.launch(1, (peers) -> peers.existing(true));
		await("the data of the learner").until(() -> count(1) == 1);
		this.cluster.stop(1, 0);
		this.cluster.launch(0, (peers) -> peers.forceNewCluster(true));
		put(0);
		assertThat(members(0)).hasSize(1);
	}

	/** It has to find the leader without its id, to receive a snapshot. */
	@Test
	void memberJoinsWhenNoneOfTheFirstMembersIsLeft() {
		this.cluster.add();
		add(1, false);
		this.cluster.start(1, (peers) -> peers.existing(true));
		awaitVoters(2);
		long first = this.cluster.get(0).status().memberId();
		remove(1, first);
		long second = this.cluster.get(1).status().memberId();
		// The first one leads until it has no vote.
		await("another leader").until(() -> this.cluster.get(1).status().leaderId() == second);
		this.cluster.stop(0);
		put(1);
		this.cluster.shortenLog(1);
		int last = this.cluster.add();
		call(1, (stub) -> stub
			.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(last)).setIsLearner(true).build()));
		this.cluster.launch(last, (peers) -> peers.existing(true));
		await("its data").until(() -> this.cluster.status(last, KvServerStatus::appliedIndex) > 0);
		awaitKey(last);
	}

	private void awaitVoters(int count) {
		await(count + " voters").until(() -> members(0).stream()
			.filter((member) -> !member.getIsLearner() && !member.getName().isEmpty())
			.count() == count);
	}

	/**
	 * As in etcd, the cluster is unhealthy for a moment after a member has joined: it is
	 * listed before its vote counts.
	 */
	private MemberRemoveResponse remove(int through, long id) {
		MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
		return await("a healthy cluster")
			.ignoreExceptionsMatching((ex) -> String.valueOf(ex.getMessage()).contains("unhealthy cluster"))
			.until(() -> call(through, (stub) -> stub.memberRemove(request)), (response) -> true);
	}

	private void promote(long id) {
		call(0, (stub) -> stub.memberPromote(MemberPromoteRequest.newBuilder().setID(id).build()));
	}

	private Member add(int member, boolean learner) {
		return call(0, (stub) -> stub.memberAdd(
				MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(member)).setIsLearner(learner).build()))
			.getMember();
	}

	private List<Member> members(int member) {
		return call(member, (stub) -> stub.memberList(MemberListRequest.newBuilder().setLinearizable(true).build()))
			.getMembersList();
	}

	private <T> T call(int member, Function<ClusterBlockingStub, T> call) {
		ManagedChannel channel = this.cluster.channel(member);
		try {
			return call.apply(ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS));
		}
		finally {
			channel.shutdownNow();
		}
	}

	private void put(int member) {
		this.cluster.get(member).store().put(PutRequest.newBuilder().setKey(KEY).build()).join();
	}

	/**
	 * A new member may reopen with the data of the leader, and rejects reads meanwhile.
	 */
	private void awaitKey(int member) {
		await("the data of a new member").until(() -> {
			try {
				return count(member) == 1;
			}
			catch (CompletionException ex) {
				assertThat(ex).hasMessageContaining("server stopped");
				return false;
			}
		});
	}

	private long count(int member) {
		return this.cluster.get(member).store().range(RangeRequest.newBuilder().setKey(KEY).build()).join().getCount();
	}

}
