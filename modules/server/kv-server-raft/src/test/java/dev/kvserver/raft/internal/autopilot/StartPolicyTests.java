package dev.kvserver.raft.internal.autopilot;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.engine.startup.BackupLocationView;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The decisions of m1, one of five voters, in states that a simulation rarely reaches, or
 * in which it cannot tell a wrong wait from a right one.
 */
class StartPolicyTests {

	private static final EpochHistory OLD = EpochHistory.BLANK.then(0xa, 10, 0);

	private static final EpochHistory LATER = OLD.then(0xa, 20, 0);

	private static final EpochHistory OTHER = OLD.then(0xb, 30, 0);

	private static final EpochHistory FORCED = OLD
		.after(RecoveryRequest.newBuilder().setId(0xf).setRevision(100).build());

	private final StoreOptions.Builder store = StoreOptions.builder().dataDirectory(Path.of("/data"));

	private final Map<String, ClusterView.PollFailure> silent = new TreeMap<>();

	private @Nullable String forced;

	private boolean open = true;

	private boolean forcing;

	private boolean existing;

	private String defect = "";

	private BackupLocationView location = BackupLocationView.NONE;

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
	void aReplicaWithoutAMemberOnlyStopsAForceByItsWritesAndNotByItsLog() {
		this.forced = "m1";
		assertThat(decide(member(1, OLD), member(2, OLD).setLastIndex(99).setVacant(true)))
			.isInstanceOf(StartAction.Force.class);
		assertThat(decide(member(1, OLD), member(2, OLD).setLastIndex(99))).isInstanceOf(StartAction.Refuse.class);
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
	void forcingAClusterWaitsForAddressesToResolve() {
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

	@Test
	void aMemberLeavesIfExactlyItsBranchIsDiscardedAndTheOtherOneHasDiverged() {
		this.store.discardedBranches(List.of(LATER.branch(OTHER)));
		assertThat(decide(member(1, LATER), member(2, OTHER))).isInstanceOf(StartAction.Leave.class);
		assertThat(decide(member(1, LATER), member(2, OLD))).isEqualTo(StartAction.NONE);
		assertThat(decide(member(1, OTHER), member(2, LATER))).isEqualTo(StartAction.NONE);
		this.defect = "it has left";
		assertThat(decide(member(1, LATER), member(2, OTHER))).isInstanceOf(StartAction.Yield.class);
	}

	@Test
	void aMemberLeavesForALeaderThatHasAcceptedTheLossOfItsWrites() {
		EpochHistory replacing = OTHER.replacing(LATER);
		assertThat(decide(member(1, LATER), leader(replacing))).isInstanceOf(StartAction.Leave.class);
		assertThat(decide(member(1, LATER), member(2, replacing))).isEqualTo(StartAction.NONE);
	}

	@Test
	void theNewestMemberOfTheKeptHistoryForcesAClusterIfTheMajorityIsDiscarded() {
		ReplicaState.Builder[] replicas = { member(1, OTHER), member(2, OTHER), discarding(3, LATER),
				discarding(4, LATER), discarding(5, LATER) };
		assertThat(decide(replicas)).isEqualTo(new StartAction.Force("the writes of the majority were given up"));
		assertThat(decide(replicas[0], replicas[2], replicas[3])).as("the others may return")
			.isEqualTo(StartAction.NONE);
		assertThat(decide(replicas[0], discarding(3, OLD), discarding(4, OLD), discarding(5, OLD)))
			.as("another history was kept")
			.isEqualTo(StartAction.NONE);
		replicas[1] = member(2, OTHER.then(0xb, 31, 0));
		assertThat(decide(replicas)).isEqualTo(StartAction.NONE);
	}

	@Test
	void aRequestToForceSaysWhyItHasNoEffect() {
		ClusterView minority = view(member(1, OLD), member(2, OLD));
		assertThat(ForceNewClusterPolicy.withoutEffect(null, true, minority)).isEmpty();
		assertThat(ForceNewClusterPolicy.withoutEffect("m2", false, minority)).isEmpty();
		assertThat(ForceNewClusterPolicy.withoutEffect("m2", true, minority)).contains("has had a leader");
		assertThat(ForceNewClusterPolicy.withoutEffect("m1", false, view(member(1, OLD), leader(OLD))))
			.contains("has had a leader");
		assertThat(ForceNewClusterPolicy.withoutEffect("m3", false, minority)).contains("the name m3");
		assertThat(
				ForceNewClusterPolicy.withoutEffect("m1", false, view(member(1, OLD), member(2, OLD), member(3, OLD))))
			.contains("a majority runs");
	}

	@Test
	void anInterruptedForceGoesOnUnlessTheOthersHaveALeader() {
		this.forcing = true;
		assertThat(decide(member(1, OLD).setLeaderId(1))).isEqualTo(StartAction.NONE);
		this.open = false;
		assertThat(decide(member(1, OLD), member(2, OLD))).isInstanceOf(StartAction.Force.class);
		assertThat(decide(member(1, OLD), leader(OLD))).isInstanceOf(StartAction.Leave.class);
	}

	@Test
	void unusableDataIsOnlySetAsideWhenTheLeaderHasItsWritesAndHasRemovedItsMember() {
		this.defect = "damaged";
		assertThat(decide(member(1, OLD), member(2, LATER))).isInstanceOf(StartAction.Wait.class);
		assertThat(decide(member(1, LATER), leader(OLD).removeMembers(0))).isInstanceOf(StartAction.Refuse.class);
		assertThat(decide(member(1, OLD), leader(LATER))).isInstanceOf(StartAction.Release.class);
		StartAction withoutLoss = new StartAction.SetAside("damaged", false);
		assertThat(decide(member(1, OLD), leader(LATER).removeMembers(0))).isEqualTo(withoutLoss);
		ReplicaState.Builder expecting = leader(LATER);
		expecting.getMembersBuilder(0).clearName();
		assertThat(decide(member(1, OLD), expecting)).isInstanceOf(StartAction.Release.class);
		expecting.getMembersBuilder(0).setID(9);
		assertThat(decide(member(1, OLD), expecting)).isEqualTo(withoutLoss);
	}

	@Test
	void forcingAClusterDiscardsNoWritesOfAReturningMember() {
		this.defect = "removed";
		this.forced = "m2";
		ReplicaState.Builder leader = leader(FORCED).removeMembers(0).addRemovedIds(1);
		assertThat(decide(member(1, LATER), leader)).isInstanceOf(StartAction.Refuse.class);
		assertThat(decide(member(1, OLD), leader)).isEqualTo(new StartAction.SetAside("removed", false));
		assertThat(decide(member(1, LATER), leader.setHistory(FORCED.replacing(LATER).epochs())))
			.isEqualTo(new StartAction.SetAside("removed", true));
	}

	@Test
	void storedDataIsNotOpenedIfAForcedClusterHasItsWritesButNotItsMember() {
		this.open = false;
		assertThat(decide(member(1, OLD), leader(FORCED).removeMembers(0))).isInstanceOf(StartAction.Resume.class);
		this.forced = "m2";
		assertThat(decide(member(1, OLD), leader(FORCED).removeMembers(0))).isInstanceOf(StartAction.Leave.class);
		assertThat(decide(member(1, OLD), leader(FORCED))).isInstanceOf(StartAction.Resume.class);
	}

	@Test
	void anEmptyReplicaOnlyJoinsAsAMemberThatHasNeverRun() {
		this.open = false;
		ReplicaState.Builder leader = leader(OLD);
		assertThat(decide(empty(1), leader)).isEqualTo(StartAction.NONE);
		leader.getMembersBuilder(0).clearName();
		assertThat(decide(empty(1), leader)).isInstanceOf(StartAction.Join.class);
		leader.getMembersBuilder(0).setPeerURLs(0, "http://alias:2380");
		assertThat(decide(empty(1), leader)).isEqualTo(StartAction.NONE);
		this.existing = true;
		assertThat(decide(empty(1), leader)).isInstanceOf(StartAction.Join.class);
		assertThat(decide(empty(1), leader.removeMembers(0))).isEqualTo(StartAction.NONE);
		assertThat(decide(empty(6))).as("a replica that is no voter").isEqualTo(StartAction.NONE);
	}

	@Test
	void anEmptyClusterWaitsForTheLocationAlsoWithAFileToRestore() {
		this.open = false;
		this.location = BackupLocationView.PENDING;
		assertThat(decide(empty(1))).isEqualTo(new StartAction.Wait("Reading the backup location", true));
		this.store.restore(RestoreOptions.of(Path.of("/snapshot.db")));
		assertThat(decide(empty(1))).isInstanceOf(StartAction.Wait.class);
		this.location = BackupLocationView.UNREACHABLE;
		assertThat(decide(empty(1))).isInstanceOf(StartAction.Wait.class);
		this.location = BackupLocationView.NONE;
		assertThat(decide(empty(1))).isInstanceOf(StartAction.Form.class);
	}

	@Test
	void aBackupIsOnlyRestoredWhenAllVotersAreKnownToBeEmpty() {
		this.open = false;
		this.store.backup(new IfEmpty());
		assertThat(decide(empty(1))).isInstanceOf(StartAction.Restore.class);
		silence(2, ClusterView.Cause.UNKNOWN_HOST, 60);
		assertThat(decide(empty(1)).reason()).contains("until it knows that m2 has none");
	}

	@Test
	void aBuildThatCannotFollowTheLeaderDoesNothing() {
		this.open = false;
		ReplicaState.Builder self = member(1, OLD).setBuild("1 1 1 old");
		assertThat(decide(self, leader(OLD).setFormatLevel(1))).isInstanceOf(StartAction.Resume.class);
		ReplicaState.Builder leader = leader(OLD).setFormatLevel(2).setBuild("1 2 2 newer");
		assertThat(decide(self, leader)).isEqualTo(StartAction.NONE);
		assertThat(view(self, leader).unsupported(self.build())).hasMessageContaining("newer");
	}

	private void silence(int number, ClusterView.Cause cause, int seconds) {
		this.silent.put(place(number).getPeerUrls(0),
				new ClusterView.PollFailure("", cause, Duration.ofSeconds(seconds)));
	}

	private ClusterView view(ReplicaState.Builder... replicas) {
		return new ClusterView(Stream.of(replicas).map(ReplicaState.Builder::build).toList(), this.silent, true);
	}

	private StartAction decide(ReplicaState.Builder... replicas) {
		ClusterView view = view(replicas);
		boolean hasData = view.self().getHasData();
		DirectoryState directory = new DirectoryState(hasData ? MemberData.Kind.MEMBER : MemberData.Kind.EMPTY, null,
				null, ClusterView.history(view.self()), Instant.EPOCH, this.forcing, "");
		KvServerOptions.Builder options = KvServerOptions.builder().name("m1").store(this.store.build());
		PeerOptions peers = PeerOptions.builder(Map.of("m1", place(1).getPeerUrlsList()))
			.existing(this.existing)
			.autopilot(AutopilotOptions.builder().forcedMember(this.forced).build())
			.build();
		options.cluster(ClusterOptions.builder()
			.peerUrls(place(1).getPeerUrlsList())
			.port(KvServerOptions.builder().build().port())
			.peers(peers)
			.build());
		return StartPolicy
			.of(new StartContext(options.build(), new LocalData(directory, this.open, hasData, this.defect, 0), view,
					this.location, Duration.ofSeconds(this.uptimeSeconds), Duration.ofSeconds(this.supersededSeconds)));
	}

	private static ReplicaState.Builder empty(int number) {
		return member(number, EpochHistory.BLANK).setHasData(false).setRunning(false);
	}

	private static ReplicaState.Builder discarding(int number, EpochHistory history) {
		return member(number, history).setDiscarding(true);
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

	/** The setting {@code if-empty}. A policy only reads the view of the location. */
	private record IfEmpty() implements KvBackup {

		@Override
		public boolean restoresIfEmpty() {
			return true;
		}

		@Override
		public boolean readOnly() {
			return false;
		}

	}

}
