package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A new cluster of three, of which two members are started first. */
@Tag("integration")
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
		this.cluster = new ServerCluster(this.directory, 0);
		for (int i = 0; i < 3; i++) {
			this.cluster.add();
		}
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	private void start(int member) {
		this.cluster.start(member, (peers) -> peers.startWithMajority(true).strictReconfigCheck(false));
	}

	@Test
	void majorityFormsTheClusterAndTheLastMemberJoinsIt() {
		start(0);
		assertThat(this.cluster.get(0).health().reason()).contains("when a majority of its initial members");
		assertThat(this.cluster.get(0).hasJoined()).isFalse();
		start(1);
		this.cluster.get(0).store().put("key", VALUE, TIMEOUT);
		start(2);
		await("the name of the last member").until(this.cluster.get(2)::hasJoined);
		this.cluster.stop(0);
		assertThat(this.cluster.get(2).store().get("key", TIMEOUT)).isEqualTo(VALUE);
	}

	/**
	 * The remaining member cannot know whether the last one has already formed a majority
	 * with the missing one, and has lost that data.
	 */
	@Test
	void lastMemberDoesNotVoteBeforeALeaderHasConfirmedThatItIsNew() {
		start(0);
		start(1);
		this.cluster.leader();
		this.cluster.get(0).store().put("key", VALUE, TIMEOUT);
		this.cluster.stop(1);
		try (LogMessages messages = new LogMessages("dev.kvserver.raft.internal.topology.NoLeaderWarning")) {
			start(2);
			await("the reason").until(() -> messages.contain("its first start needs a leader"));
		}
		assertThat(this.cluster.get(2).status().term()).isZero();
		start(1);
		await("the name of the last member").until(this.cluster.get(2)::hasJoined);
	}

	@Test
	void lastMemberJoinsWhileTheLeaderIsNotAnInitialMember() {
		start(0);
		start(1);
		await("the new cluster").until(this.cluster.get(this.cluster.leader())::hasJoined);
		int added = this.cluster.add();
		ManagedChannel channel = this.cluster.channel(this.cluster.leader());
		try {
			long id = ClusterGrpc.newBlockingStub(channel)
				.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(added)).build())
				.getMember()
				.getID();
			this.cluster.start(added, (peers) -> peers.existing(true));
			await("the added member as the leader")
				.until(() -> moveLeader(channel, id) || this.cluster.leader() == added);
		}
		finally {
			channel.shutdownNow();
		}
		PeerOptions initial = PeerOptions.builder(Map.of("m0", List.of(this.cluster.url(0)), "m1",
				List.of(this.cluster.url(1)), "m2", List.of(this.cluster.url(2))))
			.build();
		this.cluster.start(2, initial);
		await("the name of the last member").until(this.cluster.get(2)::hasJoined);
	}

	/** Fails until the member votes. */
	private static boolean moveLeader(ManagedChannel channel, long id) {
		try {
			return MaintenanceGrpc.newBlockingStub(channel)
				.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build()) != null;
		}
		catch (StatusRuntimeException ex) {
			return false;
		}
	}

}
