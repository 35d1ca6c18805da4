package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.SmallDisk;
import dev.kvserver.server.internal.replication.log.SegmentLog;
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
import static org.assertj.core.api.Assertions.catchThrowable;

/** A member returns that needs the whole state, but has no space for it. */
@Tag("more-integration")
class SmallDiskTests {

	private static final int LEADER = 0;

	private static final int RETURNING = 1;

	private static final int SNAPSHOT_ENTRIES = 20;

	/** A member with less free space raises an alarm. */
	private static final long ALARM_BYTES = SegmentLog.SEGMENT_BYTES_DEFAULT;

	private final SmallDisk disk = new SmallDisk();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@SuppressWarnings("NullAway.Init")
	private ManagedChannel channel;

	private long returningId;

	/** Leaves a single voting member, and a learner that has run and is stopped. */
	@BeforeEach
	void start() {
		this.cluster = new ServerCluster(this.directory, 0);
		this.cluster.add();
		this.cluster.start(LEADER, (peers) -> peers.snapshotEntries(SNAPSHOT_ENTRIES).catchUpEntries(1));
		this.channel = this.cluster.channel(LEADER);
		this.cluster.add();
		MemberAddRequest add = MemberAddRequest.newBuilder()
			.addPeerURLs(this.cluster.url(RETURNING))
			.setIsLearner(true)
			.build();
		eventually("a learner", (stub) -> this.returningId = stub.memberAdd(add).getMember().getID());
		this.cluster.openWith((member, options) -> this.disk.open(options.build()));
		this.cluster.start(RETURNING, (peers) -> peers.existing(true));
	}

	@AfterEach
	void close() {
		this.channel.shutdownNow();
		this.cluster.close();
	}

	@Test
	void memberDoesNotFillItsDiskAndReceivesTheStateWhenItHasSpace() {
		this.cluster.stop(RETURNING);
		returnWithoutSpace();
		assertThat(freeBytes()).isGreaterThanOrEqualTo(ALARM_BYTES);
		new ClusterMetricsTests.Member(this.cluster, RETURNING).await("etcd_network_snapshot_receive_failures", "From",
				Long.toHexString(this.cluster.get(LEADER).status().memberId()));
		put(1);
		returnWithSpace();
		awaitSameState();
	}

	/** The replacement has a name and responds, so the checks of etcd are passed. */
	@Test
	void memberIsNotRemovedBeforeItsReplacementVotes() {
		// A promotion needs nine tenths of the log, and the last response may be lost.
		put(10);
		awaitSameState();
		put(1);
		awaitSameState();
		this.cluster.stop(RETURNING);
		eventually("its promotion",
				(stub) -> stub.memberPromote(MemberPromoteRequest.newBuilder().setID(this.returningId).build()));
		returnWithoutSpace();
		awaitActive();
		MemberRemoveRequest remove = MemberRemoveRequest.newBuilder()
			.setID(this.cluster.get(LEADER).status().memberId())
			.build();
		assertThatThrownBy(() -> stub().memberRemove(remove)).hasMessageContaining("etcdserver: unhealthy cluster");
		put(1);
		returnWithSpace();
		eventually("the removal", (stub) -> stub.memberRemove(remove));
		await("the new leader")
			.until(() -> this.cluster.status(RETURNING, KvServerStatus::leaderId) == this.returningId);
	}

	private void returnWithoutSpace() {
		// A snapshot removes the entries before the previous one, which may be older.
		for (int i = 0; i < 3; i++) {
			this.cluster.shortenLog(LEADER);
		}
		this.disk.setFreeBytes(ALARM_BYTES);
		try (LogMessages messages = new LogMessages("dev.kvserver.raft.internal.snapshot")) {
			this.cluster.launch(RETURNING);
			await("an attempt to receive the state")
				.until(() -> messages.contain("not enough free space") || freeBytes() < ALARM_BYTES);
		}
	}

	/** The URL is in use, which is only checked if both members respond. */
	private void awaitActive() {
		MemberAddRequest used = MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(LEADER)).build();
		await("a response to the leader")
			.until(() -> String.valueOf(catchThrowable(() -> stub().memberAdd(used))).contains("URLs already exists"));
	}

	/** The restart ends the pause before the next attempt. */
	private void returnWithSpace() {
		this.cluster.stop(RETURNING);
		this.disk.setFull(false);
		this.cluster.launch(RETURNING);
	}

	private long freeBytes() {
		return this.disk.freeBytes(this.cluster.directory(RETURNING));
	}

	private void awaitSameState() {
		await("the same state").until(() -> this.cluster.status(RETURNING, KvServerStatus::appliedIndex) == this.cluster
			.status(LEADER, KvServerStatus::appliedIndex));
	}

	private void put(int count) {
		PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
		Stream.generate(() -> this.cluster.get(LEADER).store().put(put))
			.limit(count)
			.toList()
			.forEach(CompletableFuture::join);
	}

	private ClusterBlockingStub stub() {
		return ClusterGrpc.newBlockingStub(this.channel).withDeadlineAfter(60, TimeUnit.SECONDS);
	}

	/** Repeats a call while the cluster refuses it. */
	private void eventually(String what, Consumer<ClusterBlockingStub> call) {
		await(what).ignoreException(StatusRuntimeException.class).untilAsserted(() -> call.accept(stub()));
	}

}
