package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * What {@code kv-client} does with calls that a member refuses without executing them.
 */
@Tag("more-clients")
class RefusedCallsTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private final String network = Ports.reserveNetwork();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void learnerFailsNoCallAndAnOversizedWriteHasAKnownOutcome(boolean etcd) {
		try (ProcessCluster<?> cluster = new ProcessCluster<>(2, (member) -> newMember(etcd, member))) {
			startWithLearner(cluster);
			try (GrpcKvStore store = GrpcKvStore.builder(cluster.endpoints()).requestTimeout(TIMEOUT).build()) {
				await("a connection to the learner").until(() -> store.status().join().getIsLearner());
				for (int i = 0; i < 10; i++) {
					store.put("key", KEY, TIMEOUT);
					assertThat(store.get("key", TIMEOUT)).isEqualTo(KEY);
					assertThat(firstResponseOfAWatch(store).getCreated()).isTrue();
				}
				assertThatExceptionOfType(EtcdException.class)
					.isThrownBy(() -> store.put("key", ByteString.copyFrom(new byte[3 << 20]), TIMEOUT))
					.returns(EtcdError.REQUEST_TOO_LARGE, EtcdException::error)
					.returns(false, EtcdException::isOutcomeUnknown);
				long lease = KvStore
					.await(store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()), TIMEOUT)
					.getID();
				// The next call goes to the learner.
				await("a response of the voter").until(() -> !store.status().join().getIsLearner());
				assertThat(KvStore.await(store.leaseKeepAlive(lease), TIMEOUT).getTTL()).isPositive();
				handOverALock(store);
			}
		}
	}

	@Test
	void noWriteFailsWhileEtcdMovesItsLeader() {
		try (ProcessCluster<?> cluster = ProcessCluster.ofEtcd(3)) {
			cluster.startAll();
			int leader = cluster.leader();
			int target = (leader + 1) % 3;
			// Followers would forward their proposals, which the leader drops silently.
			try (GrpcKvStore store = GrpcKvStore.builder(List.of(cluster.endpoints().get(leader)))
				.requestTimeout(TIMEOUT)
				.build()) {
				MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(cluster.id(target)).build();
				// The transfer to a member that is down lasts for an election timeout.
				cluster.kill(target);
				CompletableFuture<Void> moving = ProcessCluster.inBackground(() -> cluster.succeeds(leader,
						(channel) -> ProcessCluster.maintenance(channel).moveLeader(move)));
				long writes = 0;
				while (!moving.isDone()) {
					writes++;
					store.put("moved", KEY, TIMEOUT);
				}
				RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("moved")).build();
				assertThat(KvStore.await(store.range(read), TIMEOUT).getKvs(0).getVersion()).isEqualTo(writes);
			}
		}
	}

	private static WatchResponse firstResponseOfAWatch(KvStore store) {
		CompletableFuture<WatchResponse> first = new CompletableFuture<>();
		KvStore.Watch watch = store.watch(WatchCreateRequest.newBuilder().setKey(KEY).build(), first::complete);
		try {
			return KvStore.await(first, TIMEOUT);
		}
		finally {
			watch.close();
		}
	}

	private static void handOverALock(KvStore store) {
		try (KvClient first = KvClient.builder(store).requestTimeout(TIMEOUT).build();
				KvClient second = KvClient.builder(store).requestTimeout(TIMEOUT).build()) {
			KvOwnership held = KvStore.await(new KvLocks(first, "locks/", TIMEOUT).acquireAsync("job"), TIMEOUT);
			CompletableFuture<KvOwnership> next = new KvLocks(second, "locks/", TIMEOUT).acquireAsync("job");
			await("a waiter").until(() -> first.getAll("locks/").size() == 2);
			held.close();
			assertThat(KvStore.await(next, TIMEOUT).token()).isGreaterThan(held.token());
		}
	}

	private void startWithLearner(ProcessCluster<?> cluster) {
		cluster.start(List.of(0));
		MemberAddRequest addition = MemberAddRequest.newBuilder().addPeerURLs(peerUrl(1)).setIsLearner(true).build();
		await("a learner")
			.until(() -> cluster.succeeds(0, (channel) -> ClusterGrpc.newBlockingStub(channel).memberAdd(addition)));
		cluster.launch(List.of(1));
	}

	private ServerUnderTest newMember(boolean etcd, int member) {
		boolean joining = member > 0;
		String peers = "m0=" + peerUrl(0) + (joining ? ",m1=" + peerUrl(1) : "");
		String host = this.network + (member + 1);
		return etcd ? EtcdProcess.member("m" + member, host, peers, joining)
				: Candidates.member("m" + member, host, peers, joining);
	}

	private String peerUrl(int member) {
		return "http://" + this.network + (member + 1) + ":2380";
	}

}
