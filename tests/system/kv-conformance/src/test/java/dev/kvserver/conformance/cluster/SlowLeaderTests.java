package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.testing.Ports;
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
		try (DatabaseCluster cluster = new DatabaseCluster(2, 0)) {
			int leader = start(cluster);
			assertLeaseEnds(cluster, leader, () -> {
				cluster.proxy(leader).delay(Duration.ofMillis(1_100));
				Waiting.pause(Duration.ofSeconds(1));
			});
		}
	}

	@Test
	void leaderRunsAQuarterOfTheTime() {
		try (DatabaseCluster cluster = new DatabaseCluster(2, 0)) {
			int leader = start(cluster);
			CommandProcess process = cluster.member(leader);
			assertLeaseEnds(cluster, leader, () -> throttle(() -> process.suspend(), () -> process.resume()));
		}
	}

	@Test
	void leaderOfEtcdRunsAQuarterOfTheTime() {
		try (EtcdMembers cluster = new EtcdMembers()) {
			int leader = start(cluster);
			EtcdProcess process = cluster.member(leader);
			assertLeaseEnds(cluster, leader, () -> throttle(() -> process.suspend(), () -> process.resume()));
		}
	}

	/** Returns the leader. */
	private static int start(ServerGroup cluster) {
		cluster.start(cluster.all());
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
	private static void assertLeaseEnds(ServerGroup cluster, int leader, Runnable fault) {
		Channel follower = cluster.connection(cluster.others(leader).get(0)).channel();
		long begin = System.nanoTime();
		long lease = LeaseGrpc.newBlockingStub(follower)
			.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build())
			.getID();
		ServerGroup.kv(follower).put(PutRequest.newBuilder().setKey(KEY).setLease(lease).build());
		AtomicBoolean over = new AtomicBoolean();
		CompletableFuture<Void> faults = ServerGroup.inBackground(() -> {
			while (!over.get()) {
				fault.run();
			}
		});
		try {
			RangeRequest read = RangeRequest.newBuilder().setKey(KEY).build();
			await("the end of the lease").atMost(Duration.ofMinutes(1))
				.ignoreExceptionsInstanceOf(StatusRuntimeException.class)
				.until(() -> ServerGroup.kv(follower).range(read).getCount() == 0);
			Duration lived = Duration.ofNanos(System.nanoTime() - begin);
			LOGGER.info("With {}, the lease has ended after {}", cluster.member(leader).name(), lived);
			assertThat(lived).isGreaterThanOrEqualTo(TTL);
		}
		finally {
			over.set(true);
			faults.join();
		}
	}

	/** The control. */
	private static final class EtcdMembers extends ServerGroup {

		private final List<EtcdProcess> members;

		EtcdMembers() {
			super(3);
			String network = Ports.reserveNetwork();
			List<String> hosts = all().stream().map((member) -> network + (member + 1)).toList();
			String peers = hosts.stream()
				.map((host) -> host + "=http://" + host + ":2380")
				.collect(Collectors.joining(","));
			this.members = hosts.stream().map((host) -> EtcdProcess.member(host, host, peers, false)).toList();
		}

		@Override
		EtcdProcess member(int member) {
			return this.members.get(member);
		}

		@Override
		Connection launch(int member) {
			member(member).start();
			return new Connection(member(member).port());
		}

	}

}
