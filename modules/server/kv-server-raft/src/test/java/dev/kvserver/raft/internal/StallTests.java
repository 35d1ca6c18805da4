package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import com.google.protobuf.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Members that cannot do their work. */
@Tag("more-integration")
class StallTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ToyCluster cluster;

	private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

	@BeforeEach
	void start() {
		this.cluster = new ToyCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		resume();
		this.cluster.close();
	}

	private void resume() {
		this.resumed.complete(true);
		this.cluster.running().forEach((member) -> member.disk().resume());
	}

	private void awaitWriteWithout(ToyMember stalled) {
		List<ToyMember> others = this.cluster.running().stream().filter((member) -> member != stalled).toList();
		await("another leader").until(() -> {
			// It would block the thread of the timer, which all members of a JVM share.
			stalled.fields().electionTimer().stop();
			return others.stream().anyMatch((member) -> member.consensus().leadership().isLeading());
		});
		awaitWrite(others.get(0));
	}

	private void awaitWrite(ToyMember member) {
		await("a write").until(() -> this.cluster.propose(member).handle((done, failure) -> failure == null).join());
	}

	private void stall(ToyMember member) {
		CompletableFuture<Message> write = this.cluster.propose(member);
		assertThat(write).isNotCompletedExceptionally();
	}

	@Test
	void leaderWhoseLogHangsGivesWayAndRecovers() {
		ToyMember leader = this.cluster.leader();
		leader.disk().hang();
		stall(leader);
		awaitWriteWithout(leader);
		resume();
		leader.fields().electionTimer().start();
		this.cluster.makeLeader(leader);
		awaitWrite(leader);
	}

	/** Otherwise the autopilot of a follower would conclude that it has lost writes. */
	@Test
	void leaderThatAppliesSlowlyReportsWhatItsFollowersHaveApplied() {
		ToyMember leader = this.cluster.leader();
		ToyMember follower = this.cluster.follower();
		leader.state().applyAfter(this.resumed);
		awaitWrite(follower);
		awaitWrite(follower);
		long committed = follower.consensus().committedIndex();
		long reported = leader.consensus().committedIndex();
		if (follower.consensus().leadership().leaderId() == leader.id()) {
			assertThat(reported).isGreaterThanOrEqualTo(committed);
		}
	}

	@Test
	void leaderWhoseApplyThreadHangsGivesWayAndKnowsIt() {
		ToyMember leader = this.cluster.leader();
		leader.state().applyAfter(this.resumed);
		stall(leader);
		awaitWriteWithout(leader);
		await("the end of its leadership").until(() -> !leader.consensus().leadership().isLeading());
		resume();
		this.cluster.awaitSameState();
	}

	/** It cannot hand over. Nothing but the end of its heartbeats causes an election. */
	@Test
	void leaderWhoseNodeIsLockedGivesWay() {
		ToyMember leader = this.cluster.leader();
		Lock lock = leader.lock();
		lock.lock();
		try {
			leader.consensus().stop();
			awaitWriteWithout(leader);
		}
		finally {
			lock.unlock();
		}
	}

	/** A large request takes long on all members. */
	@Test
	void leaderRemainsIfTheOthersAreAsSlow() {
		ToyMember leader = this.cluster.leader();
		this.cluster.running().forEach((member) -> member.state().applyAfter(this.resumed));
		stall(leader);
		await("a long stall").until(() -> !leader.consensus().stallReason().isEmpty());
		assertThat(this.cluster.running()).noneMatch((member) -> member.node().requests().isMuted());
	}

}
