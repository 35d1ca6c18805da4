package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.ServerCluster;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The calls of an application while the majority is lost, and after it has returned. */
@Timeout(300)
class NoMajorityTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final RequestOp READ = RequestOp.newBuilder()
		.setRequestRange(RangeRequest.newBuilder().setKey(KEY))
		.build();

	@Test
	@Tag("integration")
	void oneOfTwoMembersFailsCallsUntilTheOtherReturns(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 2).startAll();
				KvClient client = KvClient.builder(cluster.get(0).store()).build();
				KvLocks locks = new KvLocks(client)) {
			awaitService(client.store());
			cluster.isolate(1);
			// Writes follow each other, so some are in progress when the loss is
			// detected.
			List<CompletableFuture<?>> writes = new ArrayList<>();
			List<CompletableFuture<?>> reads = new ArrayList<>();
			await("a write that has waited").until(() -> {
				reads.add(client.store().txn(TxnRequest.newBuilder().addSuccess(READ).build()));
				writes.add(client.store().put(PutRequest.newBuilder().setKey(KEY).build()));
				return writes.stream().anyMatch(NoMajorityTests::hasUnknownOutcome);
			});
			await("the end of the reads").until(() -> reads.stream().allMatch(CompletableFuture::isDone));
			assertThat(reads).noneMatch(NoMajorityTests::hasUnknownOutcome);
			cluster.stop(1);
			awaitRefusal(client.store(), cluster.url(1));
			assertThat(client.store().range(RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build()))
				.succeedsWithin(TIMEOUT);
			assertThatExceptionOfType(KvOutageException.class)
				.isThrownBy(() -> locks.tryAcquire("timed", Duration.ofDays(1)));
			CompletableFuture<KvOwnership> waiter = locks.acquireAsync("unlimited");
			cluster.launch(1);
			assertThat(waiter).succeedsWithin(TIMEOUT);
		}
	}

	@Test
	@Tag("more-integration")
	void leaderAndFollowersNoticeASilentPartition(@TempDir Path directory) throws IOException {
		try (ServerCluster cluster = new ServerCluster(directory, 3);
				LogMessages log = new LogMessages("dev.kvserver.raft.internal.server.NoLeaderWarning")) {
			cluster.useProxies(Duration.ZERO).startAll();
			List<Integer> all = cluster.running();
			all.forEach(cluster::awaitService);
			int leader = cluster.leader();
			all.forEach((member) -> cluster.proxy(member).hold());
			all.forEach((member) -> awaitRefusal(cluster.get(member).store(), "waiting for"));
			await("a warning of the leader, which names both followers")
				.until(() -> log.contain("WARN The cluster has no leader", cluster.url((leader + 1) % 3),
						cluster.url((leader + 2) % 3)));
			all.forEach((member) -> cluster.proxy(member).release());
			all.forEach(cluster::awaitService);
		}
	}

	@Test
	@Tag("more-integration")
	void voterForwardingReplicaAndExternalClientReportTheLoss(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 4).customize(new ReplicaTemplate().voters(3))) {
			cluster.startAll();
			cluster.awaitVoters(3);
			try (GrpcKvStore external = GrpcKvStore.builder(List.of("127.0.0.1:" + cluster.get(0).port())).build()) {
				List<KvStore> stores = List.of(external, cluster.get(0).store(), cluster.get(3).store());
				stores.forEach(NoMajorityTests::awaitService);
				cluster.stop(1, 2);
				await("no leader").until(() -> cluster.view(0).leaderId() == 0);
				stores.forEach((store) -> awaitRefusal(store, "No majority"));
				cluster.launch(1);
				stores.forEach(NoMajorityTests::awaitService);
			}
		}
	}

	private static boolean hasUnknownOutcome(CompletableFuture<?> call) {
		return call.handle((response, failure) -> failure instanceof KvOutageException ex && ex.isOutcomeUnknown())
			.getNow(false);
	}

	private static void awaitService(KvStore store) {
		await("a write").ignoreExceptions().until(() -> store.put("key", KEY, TIMEOUT) > 0);
	}

	private static void awaitRefusal(KvStore store, String reason) {
		await("a refusal").untilAsserted(() -> assertThatExceptionOfType(KvOutageException.class)
			.isThrownBy(() -> store.put("key", KEY, TIMEOUT))
			.withMessageContaining(reason)
			.matches((ex) -> !ex.isOutcomeUnknown()));
	}

}
