package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.SmallDisk;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Members of a cluster with autopilot are short of space. */
@Tag("more-integration")
class PilotedSpaceTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final long CLUSTER = 0;

	private static final int QUOTA_BYTES = 300_000;

	private final List<SmallDisk> disks = List.of(new SmallDisk(), new SmallDisk(), new SmallDisk());

	private final ServerCluster cluster;

	PilotedSpaceTests(@TempDir Path directory) {
		this.cluster = new ServerCluster(directory, 3).customize(new ReplicaTemplate().voters(3));
		this.cluster.openWith((replica, options) -> this.disks.get(replica).open(options.build()));
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void leaderWithAFullDiskGivesWayAndReturns() {
		int full = start();
		int other = (full + 1) % 3;
		long id = id(full);
		CompletableFuture<RuntimeException> watchEnd = watch(full);
		this.disks.get(full).setFull(true);
		this.cluster.awaitWarning(other, ServerCluster.name(full) + " is short of disk space. Writes go on");
		await("another leader").until(() -> this.cluster.view(other).leaderId(), (now) -> now != 0 && now != id);
		putThroughAll("almost full");
		awaitAlarms(full, id);
		awaitAlarms(other);

		this.disks.get(full).setExhausted(true);
		this.cluster.put(other, "too much");
		await("the end of the watch").until(watchEnd::isDone);
		assertThat(this.cluster.get(full).health().up()).isFalse();
		putThroughAll("full");

		this.disks.get(full).setExhausted(false);
		await("its return").until(() -> this.cluster.get(full).health().reason().isEmpty());
		awaitAlarms(full);
		assertThat(id(full)).isEqualTo(id);
		this.cluster.stop(other);
		assertThat(this.cluster.has(full, "full")).isTrue();
	}

	@Test
	void writesAreRefusedWhileNoMajorityHasSpace() {
		int leader = start();
		int freed = (leader + 1) % 3;
		int dying = (leader + 2) % 3;
		this.cluster.put(leader, "key");
		this.disks.get(freed).setFull(true);
		this.disks.get(dying).setFull(true);
		awaitRefusal(leader);
		this.cluster.stop(dying);
		delete(freed, "key");
		this.disks.get(freed).setFull(false);
		this.cluster.put(leader, "after the death of a full member");

		// A member that does not run has no space to offer.
		this.disks.get(freed).setFull(true);
		awaitRefusal(leader);
	}

	@Test
	void quotaOfTheMajorityCounts() {
		this.cluster.openWith((replica, options) -> KvServer
			.open(options.store(StoreOptions.builder().quotaBytes((long) QUOTA_BYTES << (2 * replica)).build())
				.earlyCompaction(true)
				.dataDirectory(this.cluster.directory(replica))
				.build()));
		start();
		fill("small", QUOTA_BYTES, 0);
		this.cluster.awaitWarning(2, "app-0 is short of quota. Writes go on");
		putThroughAll("key");
		fill("large", 3 * QUOTA_BYTES, 1);
		awaitRefusal(2);
		delete(0, "large");
		putThroughAll("key");
		delete(0, "small");
		awaitAlarms(0);
	}

	/** Returns the leader. */
	private int start() {
		this.cluster.startAll();
		this.cluster.awaitVoters(3);
		return this.cluster.leader();
	}

	private long id(int replica) {
		return this.cluster.get(replica).status().memberId();
	}

	private KvStore store(int replica) {
		return this.cluster.get(replica).store();
	}

	private void putThroughAll(String key) {
		IntStream.range(0, 3).forEach((replica) -> this.cluster.put(replica, key));
	}

	/** A put can have succeeded in spite of an exception, and a second one is refused. */
	private void fill(String key, int bytes, int replica) {
		await("a large value").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> this.cluster.has(replica, key)
					|| store(2).put(key, ByteString.copyFrom(new byte[bytes]), TIMEOUT) > 0);
	}

	private void delete(int replica, String key) {
		DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		await("a deletion").ignoreExceptions().untilAsserted(() -> store(replica).deleteRange(request).join());
		assertThat(this.cluster.has(replica, key)).isFalse();
	}

	private void awaitAlarms(int replica, Long... memberIds) {
		await("the alarms").ignoreException(IllegalStateException.class)
			.untilAsserted(
					() -> assertThat(this.cluster.get(replica).status().alarms()).extracting(AlarmMember::getMemberID)
						.containsExactly(memberIds));
	}

	private void awaitRefusal(int replica) {
		awaitAlarms(replica, CLUSTER);
		await("a refusal")
			.untilAsserted(() -> assertThatThrownBy(() -> store(replica).put("refused", ByteString.EMPTY, TIMEOUT))
				.hasMessageContaining(EtcdError.NO_SPACE.text()));
		assertThat(this.cluster.has(replica, "refused")).isFalse();
	}

	/** Returns the end of a new watch. */
	private CompletableFuture<RuntimeException> watch(int replica) {
		CompletableFuture<RuntimeException> end = new CompletableFuture<>();
		WatchCreateRequest request = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
		store(replica).watch(request, new KvStore.WatchListener() {

			@Override
			public void onResponse(WatchResponse response) {
				// Only the end matters.
			}

			@Override
			public void onEnded(RuntimeException cause) {
				end.complete(cause);
			}

		});
		return end;
	}

}
