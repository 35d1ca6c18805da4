package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A new cluster of three, of which two members are started first. */
@Tag("more-integration")
class MajorityStartTests {

	private static final ByteString VALUE = ByteString.copyFromUtf8("value");

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void create() {
		this.cluster = new ServerCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	private void launch(int member) {
		this.cluster.launch(member, (peers) -> peers.startWithMajority(true).strictReconfigCheck(false));
	}

	@Test
	void majorityFormsTheClusterAndTheLastMemberJoinsIt() {
		launch(0);
		assertThat(this.cluster.get(0).health().reason()).contains("when a majority of its initial members");
		assertThat(ServerInternals.of(this.cluster.get(0)).hasJoined()).isFalse();
		launch(1);
		this.cluster.get(0).store().put("key", VALUE, TIMEOUT);
		launch(2);
		this.cluster.awaitReady();
		this.cluster.stop(0);
		assertThat(this.cluster.get(2).store().get("key", TIMEOUT)).isEqualTo(VALUE);
	}

	/**
	 * The remaining member cannot know whether the last one has already formed a majority
	 * with the missing one, and has lost that data.
	 */
	@Test
	void lastMemberDoesNotVoteBeforeALeaderHasConfirmedThatItIsNew() {
		launch(0);
		launch(1);
		this.cluster.leader();
		this.cluster.get(0).store().put("key", VALUE, TIMEOUT);
		this.cluster.stop(1);
		try (LogMessages messages = new LogMessages("dev.kvserver.raft.internal.server.NoLeaderWarning")) {
			launch(2);
			await("the reason").until(() -> messages.contain("INFO", "its first start needs a leader"));
		}
		assertThat(this.cluster.get(2).status().term()).isZero();
		launch(1);
		this.cluster.awaitReady();
	}

	@Test
	void lastMemberJoinsWhileTheLeaderIsNotAnInitialMember() {
		launch(0);
		launch(1);
		this.cluster.awaitReady();
		int added = this.cluster.add();
		ManagedChannel channel = this.cluster.channel(this.cluster.leader());
		try {
			ClusterGrpc.newBlockingStub(channel)
				.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(added)).build());
			this.cluster.start(added, (peers) -> peers.existing(true));
			this.cluster.moveLeader(added);
		}
		finally {
			channel.shutdownNow();
		}
		PeerOptions initial = PeerOptions.builder(Map.of("app-0", List.of(this.cluster.url(0)), "app-1",
				List.of(this.cluster.url(1)), "app-2", List.of(this.cluster.url(2))))
			.build();
		this.cluster.launch(2, initial);
		this.cluster.awaitReady();
	}

}
