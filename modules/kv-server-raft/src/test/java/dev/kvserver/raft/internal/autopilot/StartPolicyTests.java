package dev.kvserver.raft.internal.autopilot;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.internal.engine.startup.BackupLocationView;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The decisions of m1, one of five voters, in states that a simulation rarely reaches, or
 * in which it cannot tell a wrong wait from a right one.
 */
class StartPolicyTests {

	private static final EpochHistory OLD = EpochHistory.BLANK.then(0xa, 10, 0);

	private static final EpochHistory LATER = OLD.then(0xa, 20, 0);

	private final Map<String, ClusterView.PollFailure> silent = new TreeMap<>();

	private @Nullable String forced;

	private boolean open = true;

	private int uptimeSeconds = 60;

	private int supersededSeconds;

	@Test
	void noClusterIsForcedIfARunningMemberHasNewerData() {
		this.forced = "m1";
		assertThat(decide(member(1, OLD), member(2, LATER)).reason()).contains("lacks data that is on m2");
		assertThat(decide(member(1, OLD), member(2, LATER).setVacant(true)).reason()).contains("move it away");
		assertThat(decide(member(1, LATER), member(2, OLD))).isInstanceOf(StartAction.Force.class);
		assertThat(decide(member(1, OLD), member(2, OLD))).isInstanceOf(StartAction.Force.class);
		assertThat(decide(member(1, OLD), member(2, OLD).setLastRead(false))).isInstanceOf(StartAction.Wait.class);
	}

	@Test
	void noClusterIsForcedWhileTheOthersMayLive() {
		this.forced = "m1";
		assertThat(decide(member(1, OLD), member(2, OLD), member(3, OLD))).isEqualTo(StartAction.NONE);
		assertThat(decide(member(1, OLD), member(2, OLD).setClusterId(8).setLeaderId(2)).reason())
			.contains("m2 leads a cluster with another id");
		silence(2, ClusterView.Cause.REFUSAL, 60);
		assertThat(decide(member(1, OLD)).reason()).contains("is alive");
	}

	@Test
	void aForceWaitsUntilAddressesCanHaveResolved() {
		this.forced = "m1";
		silence(2, ClusterView.Cause.UNKNOWN_HOST, 12);
		assertThat(decide(member(1, OLD))).isInstanceOf(StartAction.Wait.class);
		silence(2, ClusterView.Cause.UNKNOWN_HOST, 13);
		this.uptimeSeconds = 12;
		assertThat(decide(member(1, OLD))).isInstanceOf(StartAction.Wait.class);
		this.uptimeSeconds = 13;
		assertThat(decide(member(1, OLD))).isInstanceOf(StartAction.Force.class);
	}

	@Test
	void aMemberDoesNotVoteWhileTheNamedOneMayForce() {
		this.forced = "m2";
		this.open = false;
		this.uptimeSeconds = 25;
		assertThat(decide(member(1, OLD), member(3, OLD))).isInstanceOf(StartAction.Wait.class);
		assertThat(decide(member(1, OLD), member(2, OLD))).isInstanceOf(StartAction.Resume.class);
		this.uptimeSeconds = 26;
		assertThat(decide(member(1, OLD))).isInstanceOf(StartAction.Resume.class);
		assertThat(decide(member(1, OLD), member(2, OLD).setForcing(true))).isInstanceOf(StartAction.Wait.class);
	}

	@Test
	void storedDataStaysClosedIfItsLeaderLacksItsWrites() {
		this.open = false;
		assertThat(decide(member(1, LATER), leader(OLD)).reason()).contains("keeps its data", LATER.branch(OLD));
		assertThat(decide(member(1, LATER), leader(OLD.then(0xb, 30, 0))).reason()).contains("keeps its data")
			.doesNotContain("discard-history");
		assertThat(decide(member(1, OLD), leader(LATER))).isEqualTo(new StartAction.Resume("it has data", true));
		assertThat(decide(member(1, LATER), leader(OLD).clearMembers()))
			.isEqualTo(new StartAction.Resume("it has data", false));
	}

	/**
	 * A follower can have applied more than its leader, but never have committed more.
	 */
	@Test
	void aFollowerLeavesALeaderThatHasLostCommittedWrites() {
		ReplicaState.Builder follower = member(1, LATER).setLeaderId(2).setCommittedIndex(20);
		assertThat(decide(follower, leader(OLD).setCommittedIndex(19))).isInstanceOf(StartAction.Leave.class);
		assertThat(decide(follower, leader(OLD.then(0xb, 30, 0)).setCommittedIndex(30)))
			.isInstanceOf(StartAction.Leave.class);
		assertThat(decide(follower, leader(OLD).setCommittedIndex(20))).isEqualTo(StartAction.NONE);
		assertThat(decide(follower, leader(OLD).setCommittedIndex(19).setTerm(1))).isEqualTo(StartAction.NONE);
	}

	@Test
	void aSupersededMemberLeavesAfterThreeElectionTimeouts() {
		this.supersededSeconds = 3;
		assertThat(decide(member(1, OLD))).isEqualTo(StartAction.NONE);
		this.supersededSeconds = 4;
		assertThat(decide(member(1, OLD))).isInstanceOf(StartAction.Leave.class);
	}

	@Test
	void aMemberWithoutWritesGivesWayToAnotherCluster() {
		assertThat(decide(member(1, EpochHistory.BLANK), leader(OLD).setClusterId(8)))
			.isInstanceOf(StartAction.Leave.class);
		assertThat(decide(member(1, OLD), leader(OLD).setClusterId(8))).isEqualTo(StartAction.NONE);
	}

	@Test
	void aFormingMemberStopsForDataOnASpareOrAClusterThatKnewIt() {
		ReplicaState.Builder forming = member(1, EpochHistory.BLANK).setHasData(false);
		assertThat(decide(forming, member(6, OLD))).isInstanceOf(StartAction.Leave.class);
		assertThat(decide(forming, member(2, OLD), member(6, OLD).setHasData(false))).isEqualTo(StartAction.NONE);
		assertThat(decide(forming, leader(OLD))).isInstanceOf(StartAction.Leave.class);
		ReplicaState.Builder expecting = leader(OLD);
		expecting.getMembersBuilder(0).clearName();
		assertThat(decide(forming, expecting)).isEqualTo(StartAction.NONE);
		assertThat(decide(forming, expecting.setClusterId(8))).isInstanceOf(StartAction.Leave.class);
	}

	@Test
	void aNewClusterWaitsForSparesThatMayHaveData() {
		this.open = false;
		ReplicaState.Builder empty = member(1, EpochHistory.BLANK).setHasData(false).addSpares(place(6));
		assertThat(decide(empty, member(6, OLD)).reason()).contains("there is data on m6");
		silence(6, ClusterView.Cause.REFUSAL, 60);
		assertThat(decide(empty).reason()).contains("whether m6 has any");
		silence(6, ClusterView.Cause.UNREACHABLE, 0);
		this.uptimeSeconds = 20;
		assertThat(decide(empty)).isInstanceOf(StartAction.Form.class);
		this.uptimeSeconds = 19;
		assertThat(decide(empty).reason()).contains("whether m6 has any");
		silence(6, ClusterView.Cause.UNKNOWN_HOST, 0);
		assertThat(decide(empty)).isInstanceOf(StartAction.Form.class);
		assertThat(decide(empty.clearVoters().addVoters(place(1))).reason()).contains("whether m6 has any");
	}

	private void silence(int number, ClusterView.Cause cause, int seconds) {
		this.silent.put(place(number).getPeerUrls(0),
				new ClusterView.PollFailure("", cause, Duration.ofSeconds(seconds)));
	}

	private StartAction decide(ReplicaState.Builder... replicas) {
		ClusterView view = new ClusterView(Stream.of(replicas).map(ReplicaState.Builder::build).toList(), this.silent,
				true);
		boolean hasData = view.self().getHasData();
		DirectoryState directory = new DirectoryState(hasData ? MemberData.Kind.MEMBER : MemberData.Kind.EMPTY, null,
				null, ClusterView.history(view.self()), Instant.EPOCH, false, "");
		KvServerOptions.Builder options = KvServerOptions.builder().name("m1").dataDirectory(Path.of("/data"));
		PeerOptions peers = PeerOptions.builder(Map.of("m1", place(1).getPeerUrlsList()))
			.autopilot(AutopilotOptions.builder().forcedMember(this.forced).build())
			.build();
		options.cluster(ClusterOptions.builder()
			.peerUrls(place(1).getPeerUrlsList())
			.port(KvServerOptions.builder().build().port())
			.peers(peers)
			.build());
		return StartPolicy.of(new StartContext(options.build(), new LocalData(directory, this.open, hasData, "", 0),
				view, BackupLocationView.NONE, Duration.ofSeconds(this.uptimeSeconds),
				Duration.ofSeconds(this.supersededSeconds)));
	}

	private static ReplicaState.Builder leader(EpochHistory history) {
		return member(2, history).setLeaderId(2);
	}

	private static ReplicaState.Builder member(int number, EpochHistory history) {
		ReplicaState.Builder state = ReplicaState.newBuilder()
			.setPlace(place(number))
			.setHasData(true)
			.setRunning(true)
			.setClusterId(7)
			.setMemberId(number)
			.setHistory(history.epochs())
			.setLastRead(true)
			.setLastIndex(history.revision());
		for (int id = 1; id <= 5; id++) {
			state.addVoters(place(id))
				.addMembers(Member.newBuilder().setID(id).setName("m" + id).addPeerURLs(place(id).getPeerUrls(0)));
		}
		return state;
	}

	private static Place place(int number) {
		return Place.newBuilder().setName("m" + number).addPeerUrls("http://m" + number + ":2380").build();
	}

}
