package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.RevocationCheck;
import dev.kvserver.server.ServerCluster;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Permissions, locks and elections while one of three members is cut off. */
@Tag("integration")
@Timeout(300)
class ClusterGuaranteesTests {

	private static final ByteString LOCK = ByteString.copyFromUtf8("queue/lock");

	private static final ByteString ELECTION = ByteString.copyFromUtf8("queue/election");

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final ServerCluster cluster;

	private final List<ManagedChannel> channels;

	ClusterGuaranteesTests(@TempDir Path directory) {
		this.cluster = new ServerCluster(directory, 3)
			.customize((options) -> options.lockService(true).electionService(true))
			.startAll();
		this.channels = this.cluster.running().stream().map(this.cluster::channel).toList();
	}

	@AfterEach
	void close() {
		this.channels.forEach(ManagedChannel::shutdownNow);
		this.cluster.close();
	}

	@Test
	void revocationHoldsAtOnceOnEachMember() {
		int behind = this.cluster.follower();
		RevocationCheck.verify(this.cluster, behind, () -> this.cluster.isolate(behind), this.cluster::heal);
	}

	@Test
	void lockAndElectionHaveOneHolderThroughAFailover() throws Exception {
		int leader = this.cluster.leader();
		int survivor = (leader + 1) % 3;
		long token = enter(leader, 1).awaitToken();
		Contender cutOff = enter(leader, 2);

		this.cluster.isolate(leader);
		this.cluster.awaitService(survivor);
		assertThat(contend(survivor, 1).awaitToken()).as("the holder keeps its hold").isEqualTo(token);
		Contender last = enter(survivor, 3);
		revoke(survivor, 2);
		this.cluster.awaitService(survivor);
		assertThat(last.calls()).noneMatch(Future::isDone);
		revoke(survivor, 1);
		assertThat(last.awaitToken()).isGreaterThan(token);

		// The old leader now learns that nobody is ahead of its waiter any more.
		this.cluster.heal();
		cutOff.calls()
			.forEach((call) -> assertThat(call).failsWithin(TIMEOUT).withThrowableOfType(ExecutionException.class));
	}

	/** Returns when both keys are in their queues. Leases are numbered from 1. */
	private Contender enter(int member, long lease) {
		KvStore store = this.cluster.get(member).store();
		store.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build()).join();
		Contender contender = contend(member, lease);
		RangeRequest queues = Requests.prefix(ByteString.copyFromUtf8("queue/")).build();
		await("both keys").until(() -> store.range(queues).join().getCount() == 2 * lease);
		return contender;
	}

	private Contender contend(int member, long lease) {
		ManagedChannel channel = this.channels.get(member);
		return new Contender(
				LockGrpc.newFutureStub(channel).lock(LockRequest.newBuilder().setName(LOCK).setLease(lease).build()),
				ElectionGrpc.newFutureStub(channel)
					.campaign(CampaignRequest.newBuilder().setName(ELECTION).setLease(lease).build()));
	}

	private void revoke(int member, long lease) {
		this.cluster.get(member).store().leaseRevoke(Requests.leaseRevoke(lease)).join();
	}

	private record Contender(Future<?> lock, Future<CampaignResponse> campaign) {

		List<Future<?>> calls() {
			return List.of(this.lock, this.campaign);
		}

		/** Waits until it has won both, and returns the token of the election. */
		long awaitToken() throws InterruptedException, ExecutionException {
			this.lock.get();
			return this.campaign.get().getLeader().getRev();
		}

	}

}
