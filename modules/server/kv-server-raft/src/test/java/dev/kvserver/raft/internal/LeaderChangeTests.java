package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.raft.internal.ToyCluster.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The end of the term of a leader. */
@Tag("integration")
class LeaderChangeTests {

	@SuppressWarnings("NullAway.Init")
	private ToyCluster cluster;

	@BeforeEach
	void start(@TempDir Path directory) {
		this.cluster = new ToyCluster(directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	/**
	 * SOFAJRaft also starts an election when it stops, but does not vote in it. With one
	 * member down, there is no successor without that vote.
	 */
	@Test
	void leaderHandsOverBeforeItIsClosed() {
		ToyMember member = this.cluster.follower();
		member.stop();
		// A leader only waits for its successor for one election timeout.
		member.start((options) -> options.electionTimeout(Duration.ofSeconds(50)));
		this.cluster.makeLeader(member);
		this.cluster.follower().stop();
		ToyMember successor = this.cluster.follower();
		// The leader selects the member with most of the log.
		this.cluster.proposeAll(member, 1);
		this.cluster.proposeAll(member, 1);
		this.cluster.awaitSameState();
		long committed = member.consensus().committedIndex();
		member.stop();
		// Nothing was proposed, so a further entry is the first one of a new leader.
		await("the first entry of the successor").until(() -> successor.consensus().committedIndex() > committed);
	}

	@Test
	void proposalOfALeaderIsOnlyAppliedInItsTerm() {
		ToyMember member = this.cluster.leader();
		long oldTerm = member.consensus().leadership().term();
		ToyMember other = this.cluster.follower();
		this.cluster.makeLeader(other);
		assertRefused(member, oldTerm);
		assertRefused(member, other.consensus().leadership().term());
		this.cluster.makeLeader(member);
		assertRefused(member, oldTerm);
		proposeAsLeader(member, member.consensus().leadership().term());
		this.cluster.awaitSameState();
		assertThat(member.applied().count()).isEqualTo(1);
	}

	private static void assertRefused(ToyMember member, long term) {
		assertThatThrownBy(() -> proposeAsLeader(member, term)).cause()
			.hasMessage(EtcdError.LEADER_CHANGED.exception().getMessage());
	}

	private static void proposeAsLeader(ToyMember member, long term) {
		PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("1")).build();
		Answer answer = new Answer();
		member.consensus().leaderProposer(term).propose(InternalRaftRequest.newBuilder().setPut(put).build(), answer);
		answer.future.join();
	}

}
