package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.raft.internal.ToyCluster.Answer;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Changes of the voting members. */
class VotersTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ToyCluster cluster;

	@BeforeEach
	void start() {
		this.cluster = new ToyCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	private List<Member> with(Member added) {
		List<Member> members = new ArrayList<>(this.cluster.members());
		members.removeIf((member) -> member.getID() == added.getID());
		members.add(added);
		return members;
	}

	private List<Member> without(ToyMember removed) {
		return this.cluster.members().stream().filter((member) -> member.getID() != removed.id()).toList();
	}

	private void awaitVoters(Long... ids) {
		await("voters " + List.of(ids)).until(() -> this.cluster.leader().voters().equals(Set.of(ids)));
	}

	@Test
	@Tag("more-integration")
	void addedMemberDoesNotCountForTheMajorityBeforeItStarts() {
		this.cluster.proposeAll(this.cluster.leader(), 100);
		ToyMember added = this.cluster.add();
		this.cluster.agree(with(added.member(false)));
		this.cluster.follower().stop();
		this.cluster.proposeAll(this.cluster.leader(), 100);
		added.start(true);
		awaitVoters(1L, 2L, 3L, 4L);
		this.cluster.proposeAll(added, 10);
		this.cluster.awaitSameState();
		assertThat(added.applied().count()).isEqualTo(210);
	}

	/** The other one dies before it confirms that it does not vote any more. */
	@Test
	@Tag("more-integration")
	void memberContinuesAloneAfterAnIncompleteRemoval() {
		ToyMember removed = this.cluster.follower();
		this.cluster.agree(without(removed));
		await("two voters").until(() -> this.cluster.leader().voters().size() == 2);
		removed.stop();
		ToyMember first = this.cluster.leader();
		ToyMember other = this.cluster.follower();
		other.dropEntries((request) -> true);
		this.cluster.agree(List.of(first.member(false)));
		await("the entry without the other member").until(() -> first.configuredVoters().equals(Set.of(first.id())));
		other.stop();
		first.stop();
		first.start((options) -> options.forceNewCluster(true));
		this.cluster.proposeAll(this.cluster.leader(), 1);
	}

	/** The second one lacks the entry that adds it, so only the first one can lead. */
	@Test
	@Tag("more-integration")
	void singleMemberLeadsAgainAfterItHasLostAJoiningOne() {
		try (ToyCluster small = new ToyCluster(this.directory.resolve("small"), 1)) {
			ToyMember first = small.leader();
			ToyMember second = small.add();
			AtomicBoolean lost = new AtomicBoolean();
			second.dropEntries((request) -> {
				if (request.getEntriesList().stream().anyMatch((entry) -> entry.getPeersCount() == 2)) {
					lost.set(true);
				}
				return lost.get();
			});
			small.agree(List.of(first.member(false), second.member(false)));
			second.start(true);
			await("the end of its term").until(() -> lost.get() && !first.consensus().leadership().isLeading());
			second.dropEntries((request) -> false);
			await("two voters").until(() -> first.voters().size() == 2);
			small.proposeAll(small.leader(), 1);
		}
	}

	/** The other one may already lead alone, and have further writes. */
	@Test
	@Tag("more-integration")
	void leaderDoesNotConfirmReadsWhileItRemovesItself() {
		try (ToyCluster two = new ToyCluster(this.directory.resolve("two"), 2)) {
			ToyMember leader = two.leader();
			ToyMember other = two.follower();
			two.proposeAll(other, 1);
			AtomicBoolean confirmed = new AtomicBoolean();
			// The other one remains connected, but does not respond.
			Lock lock = other.lock();
			lock.lock();
			try {
				// As one that is elected while it is being removed.
				leader.node().jraft().removePeer(MemberNames.of(leader.id()), null);
				await("the entry without the leader")
					.until(() -> leader.configuredVoters().size() == 1 || !leader.consensus().leadership().isLeading());
				leader.consensus().readIndex(new ReadBarrier.Reader() {

					@Override
					public void ready() {
						confirmed.set(true);
					}

					@Override
					public void failed(Throwable failure) {
						// As expected.
					}

				});
				await("the end of its term").until(() -> !leader.consensus().leadership().isLeading());
				assertThat(confirmed).isFalse();
			}
			finally {
				lock.unlock();
			}
		}
	}

	@Test
	@Tag("integration")
	void learnerReceivesTheLogAndVotesAfterItsPromotion() {
		ToyMember added = this.cluster.add();
		this.cluster.agree(with(added.member(true)));
		added.start(true);
		this.cluster.proposeAll(this.cluster.leader(), 10);
		this.cluster.awaitSameState();
		assertThat(this.cluster.leader().configuredVoters()).hasSize(3);
		this.cluster.agree(with(added.member(false)));
		awaitVoters(1L, 2L, 3L, 4L);
		this.cluster.proposeAll(added, 10);
		this.cluster.awaitSameState();
	}

	/** Its state was not flushed, as after a kill. */
	@Test
	@Tag("more-integration")
	void learnerOfASingleVoterAppliesItsLogAfterARestartWithoutAWrite() {
		try (ToyCluster small = new ToyCluster(this.directory.resolve("small"), 1)) {
			ToyMember voter = small.leader();
			ToyMember learner = small.add();
			small.agree(List.of(voter.member(false), learner.member(true)));
			learner.start(true);
			small.proposeAll(voter, 1);
			small.awaitSameState();
			for (int i = 0; i < 2; i++) {
				small.proposeAll(voter, 10);
				small.awaitSameState();
				learner.stop();
				learner.start(true);
				small.awaitSameState();
				// The next start has a snapshot.
				learner.state().flush();
			}
			assertThat(learner.applied().count()).isEqualTo(21);
		}
	}

	@Test
	@Tag("more-integration")
	void promotedLearnersElectALeader() {
		try (ToyCluster small = new ToyCluster(this.directory.resolve("small"), 1)) {
			ToyMember first = small.leader();
			List<ToyMember> learners = List.of(small.add(), small.add());
			List<Member> members = new ArrayList<>(small.members());
			learners.forEach((member) -> members.add(member.member(true)));
			small.agree(members);
			learners.forEach((member) -> member.start(true));
			small.proposeAll(first, 10);
			small.awaitSameState();
			// After a restart, they know that they are learners.
			learners.forEach(ToyMember::stop);
			learners.forEach((member) -> member.start(true));
			small.agree(
					Stream.concat(Stream.of(first), learners.stream()).map((member) -> member.member(false)).toList());
			await("three voters").until(() -> first.voters().size() == 3);
			first.isolate(true);
			await("a leader of the others")
				.until(() -> learners.stream().anyMatch((member) -> member.consensus().leadership().isLeading()));
		}
	}

	@Test
	@Tag("more-integration")
	void othersContinueWithoutARemovedLeader() {
		ToyMember leader = this.cluster.leader();
		this.cluster.proposeAll(leader, 10);
		this.cluster.agree(without(leader));
		await("another leader").until(() -> this.cluster.running()
			.stream()
			.anyMatch((member) -> member != leader && member.consensus().leadership().isLeading()
					&& member.voters().size() == 2));
		leader.stop();
		this.cluster.proposeAll(this.cluster.leader(), 10);
		this.cluster.awaitSameState();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@Tag("more-integration")
	void oneOfTwoContinuesWithoutTheOtherOneThatStopsAtOnce(boolean leaderStops) {
		// The removed member only has one election timeout to learn of its removal.
		try (ToyCluster two = new ToyCluster(this.directory.resolve("two"), 2,
				(options) -> options.electionTimeout(Duration.ofSeconds(3)))) {
			ToyMember leader = two.leader();
			ToyMember removed = leaderStops ? leader : two.follower();
			ToyMember other = leaderStops ? two.follower() : leader;
			two.proposeAll(leader, 10);
			ToyCluster
				.change(removed,
						InternalRaftRequest.newBuilder()
							.setMemberRemove(MemberRemoveRequest.newBuilder().setID(removed.id())))
				.join();
			removed.stop();
			assertThat(two.leader()).isSameAs(other);
			two.proposeAll(other, 10);
			await("the end of the change").until(() -> other.voters().equals(Set.of(other.id())));
		}
	}

	@Test
	@Tag("more-integration")
	void leadershipIsTransferredToTheTarget() {
		ToyMember leader = this.cluster.leader();
		ToyMember next = this.cluster.follower();
		Answer answer = new Answer();
		leader.consensus().transferLeadership(next.id(), answer);
		answer.future.join();
		assertThat(this.cluster.leader()).isSameAs(next);
	}

}
