package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Members with mutual TLS. */
@Tag("integration")
class SecuredClusterTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	@Test
	void clusterWorksWithMutualTls(@TempDir Path directory) throws Exception {
		PeerTls authority = new PeerTls();
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			verifyCluster(cluster, (member) -> authority.options(List.of(cluster.host(member))));
		}
	}

	@Test
	void clusterWorksWithACertificateForEachDirection(@TempDir Path directory) throws Exception {
		PeerTls authority = new PeerTls();
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			verifyCluster(cluster, (member) -> authority.withTwoCertificates(cluster.host(member)));
		}
	}

	@Test
	void clusterWorksWithCertificatesOfItsOwn(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			verifyCluster(cluster, (member) -> TlsOptions.builder(new SelfSigned(null, Set.of("localhost"))).build());
		}
	}

	@Test
	void certificatesAreReloadedWithoutDelayingTheCluster(@TempDir Path directory) throws Exception {
		PeerTls authority = new PeerTls();
		AtomicLong ahead = new AtomicLong();
		Queue<String> threads = new ConcurrentLinkedQueue<>();
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			TlsSource files = authority.options(List.of(cluster.host(0))).source();
			cluster.secure((member) -> TlsOptions.builder(() -> {
				threads.add(Thread.currentThread().getName());
				return files.load();
			}).build());
			cluster.customize((options) -> options.clock(() -> System.nanoTime() + ahead.get()));
			cluster.add();
			cluster.launch(0);
			threads.clear();
			ahead.addAndGet(TimeUnit.MINUTES.toNanos(2));
			await("another thread").until(() -> !threads.isEmpty());
			assertThat(threads).containsOnly("kv-raft-blocking");
		}
	}

	@Test
	void memberWithACertificateThatIsNotAllowedReportsThat(@TempDir Path directory) throws Exception {
		PeerTls authority = new PeerTls();
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			// Neither is allowed, so no attempt to connect waits for a call back.
			cluster.secure((member) -> TlsOptions.builder(authority.options(List.of(cluster.host(member))).source())
				.clientAuth(ClientAuthentication.REQUIRE)
				.allowedHostnames(List.of(cluster.host(2)))
				.build());
			cluster.add();
			cluster.add();
			cluster.launch(0, 1);
			await("the reason")
				.until(() -> cluster.get(1).health().reason().contains("remote error: tls: bad certificate"));
		}
	}

	private static void verifyCluster(ServerCluster cluster, IntFunction<TlsOptions> tls) {
		cluster.secure(tls);
		for (int i = 0; i < 3; i++) {
			cluster.add();
		}
		cluster.start(0, 1, 2);
		int follower = cluster.follower();
		cluster.get(follower).store().put(PutRequest.newBuilder().setKey(KEY).build()).join();
		for (int member : cluster.running()) {
			assertThat(
					cluster.get(member).store().range(RangeRequest.newBuilder().setKey(KEY).build()).join().getCount())
				.isEqualTo(1);
		}
	}

}
