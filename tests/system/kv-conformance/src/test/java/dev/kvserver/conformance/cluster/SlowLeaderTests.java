package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.testing.TcpProxy.Direction;
import dev.kvserver.testing.Waiting;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Leases end although the leader is very slow, without ever being silent for long. */
@Tag("failovers")
class SlowLeaderTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(SlowLeaderTests.class);

	private static final ByteString KEY = ByteString.copyFromUtf8("leased");

	private static final Duration TTL = Duration.ofSeconds(5);

	@Test
	void leaderIsFarFromTheDatabase() {
		try (ProxiedPostgres database = new ProxiedPostgres(0);
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(2, database::newInstance)) {
			int leader = start(cluster);
			assertLeaseEnds(cluster, leader, () -> {
				database.proxy(leader).delay(Direction.RESPONSES, Duration.ofMillis(1_100));
				Waiting.pause(Duration.ofSeconds(1));
			});
		}
	}

	@Test
	void leaderRunsAQuarterOfTheTime() {
		try (ProxiedPostgres database = new ProxiedPostgres(0);
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(2, database::newInstance)) {
			int leader = start(cluster);
			CommandProcess process = cluster.member(leader);
			assertLeaseEnds(cluster, leader, () -> throttle(() -> process.suspend(), () -> process.resume()));
		}
	}

	@Test
	void leaderOfEtcdRunsAQuarterOfTheTime() {
		try (ProcessCluster<EtcdProcess> cluster = ProcessCluster.ofEtcd(3)) {
			int leader = start(cluster);
			EtcdProcess process = cluster.member(leader);
			assertLeaseEnds(cluster, leader, () -> throttle(() -> process.suspend(), () -> process.resume()));
		}
	}

	/** Returns the leader. */
	private static int start(ProcessCluster<?> cluster) {
		cluster.startAll();
		cluster.awaitService();
		return cluster.leader();
	}

	private static void throttle(Runnable suspend, Runnable resume) {
		suspend.run();
		Waiting.pause(Duration.ofMillis(1_500));
		resume.run();
		Waiting.pause(Duration.ofMillis(500));
	}

	/** Repeats a fault until a follower no longer has the key of a new lease. */
	private static void assertLeaseEnds(ProcessCluster<?> cluster, int leader, Runnable fault) {
		Channel follower = cluster.connection(cluster.others(leader).get(0)).channel();
		long begin = System.nanoTime();
		long lease = LeaseGrpc.newBlockingStub(follower)
			.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build())
			.getID();
		ProcessCluster.kv(follower).put(PutRequest.newBuilder().setKey(KEY).setLease(lease).build());
		AtomicBoolean over = new AtomicBoolean();
		CompletableFuture<Void> faults = ProcessCluster.inBackground(() -> {
			while (!over.get()) {
				fault.run();
			}
		});
		try {
			RangeRequest read = RangeRequest.newBuilder().setKey(KEY).build();
			await("the end of the lease").atMost(Duration.ofMinutes(1))
				.ignoreExceptionsInstanceOf(StatusRuntimeException.class)
				.until(() -> ProcessCluster.kv(follower).range(read).getCount() == 0);
			Duration lived = Duration.ofNanos(System.nanoTime() - begin);
			LOGGER.info("With {}, the lease has ended after {}", cluster.member(leader).name(), lived);
			assertThat(lived).isGreaterThanOrEqualTo(TTL);
		}
		finally {
			over.set(true);
			faults.join();
		}
	}

}
