package dev.kvserver.raft.internal;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The errors that only differ in their texts, and the election timer. The nodes are real,
 * so these tests fail if SOFAJRaft changes a text.
 */
@Tag("integration")
class JRaftNodeTests {

	private static final long ANY_TERM = -1;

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

	@Test
	void entryForAFollowerIsNotTaken() {
		ToyMember follower = this.cluster.follower();
		// Alone, it cannot become the leader.
		follower.isolate(true);
		assertThat(JRaftNode.wasNotAppended(refusal(follower, ANY_TERM))).isTrue();
	}

	@Test
	void entryForAnotherTermIsNotTaken() {
		try (ToyCluster single = new ToyCluster(this.directory.resolve("single"), 1)) {
			ToyMember leader = single.leader();
			assertThat(JRaftNode.wasNotAppended(refusal(leader, leader.consensus().leadership().term() + 1))).isTrue();
		}
	}

	/** Proposing it again could apply it twice. */
	@Test
	void entryOfALeaderThatStepsDownMayBeCommitted() {
		ToyMember leader = this.cluster.follower();
		leader.stop();
		// It must not step down by itself before it has the entry.
		leader.start((options) -> options.electionTimeout(Duration.ofSeconds(50)));
		this.cluster.makeLeader(leader);
		this.cluster.running().stream().filter((member) -> member != leader).forEach(ToyMember::stop);
		NodeImpl node = leader.node().jraft();
		long last = node.getLastLogIndex();
		CompletableFuture<Status> status = append(leader, ANY_TERM);
		await("the entry").until(() -> node.getLastLogIndex() > last);
		leader.node().close();
		assertThat(status.join().getRaftError()).isEqualTo(RaftError.EPERM);
		assertThat(JRaftNode.wasNotAppended(status.join())).isFalse();
	}

	@Test
	void leaderIsCheckedAtTheIntervalOfHeartbeats() {
		assertThat(this.cluster.follower().fields().electionTimer().getTimeoutMs())
			.isEqualTo(ToyMember.HEARTBEAT_MILLIS);
	}

	private static Status refusal(ToyMember member, long term) {
		Status status = append(member, term).join();
		assertThat(status.getRaftError()).isEqualTo(RaftError.EPERM);
		return status;
	}

	private static CompletableFuture<Status> append(ToyMember member, long term) {
		ByteBuffer entry = ByteBuffer.wrap(LoggedRequest.encode(0, 0, InternalRaftRequest.getDefaultInstance()));
		CompletableFuture<Status> status = new CompletableFuture<>();
		member.node().jraft().apply(new Task(entry, status::complete, term));
		return status;
	}

}
