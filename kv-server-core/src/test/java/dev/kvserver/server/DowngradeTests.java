package dev.kvserver.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.etcdserverpb.DowngradeRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Downgrades of the cluster version (etcd-contract section 2.12). */
class DowngradeTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** The interval in which the leader checks the version. */
	private static final Duration CHECK_INTERVAL = Duration.ofSeconds(4);

	private static final String IN_PROGRESS = "FAILED_PRECONDITION: etcdserver: "
			+ "cluster has a downgrade job in progress";

	private static final String INVALID = "INVALID_ARGUMENT: etcdserver: invalid downgrade target version";

	private final ManualClock clock = new ManualClock(0);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private KvServer server;

	@SuppressWarnings("NullAway.Init")
	private ManagedChannel channel;

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.server.close();
	}

	@Test
	void versionChangesWhenADowngradeIsEnabledAndCancelled() throws Exception {
		start("3.7.3");
		assertVersions("3.7.3", "3.7.0");
		assertThat(downgrade(DowngradeAction.ENABLE, "3.6")).isEqualTo("3.7");
		assertVersions("3.7.3", "3.7.0");
		assertRefused(() -> downgrade(DowngradeAction.ENABLE, "3.6"), IN_PROGRESS);
		awaitCheck();
		assertVersions("3.7.3", "3.6.0");
		assertRefused(() -> downgrade(DowngradeAction.ENABLE, "3.6"), INVALID);
		assertRefused(() -> downgrade(DowngradeAction.VALIDATE, "3.5"), IN_PROGRESS);
		assertThat(downgrade(DowngradeAction.CANCEL, "")).isEqualTo("3.6");
		assertThat(status().getDowngradeInfo().getEnabled()).isFalse();
		assertVersions("3.7.3", "3.6.0");
		awaitCheck();
		assertVersions("3.7.3", "3.7.0");
		assertThat(metric()).containsExactly("etcd_cluster_version{cluster_version=\"3.6\"} 0",
				"etcd_cluster_version{cluster_version=\"3.7\"} 1");
	}

	@Test
	void versionAndPlanSurviveARestart() throws Exception {
		start("3.7.0");
		downgrade(DowngradeAction.ENABLE, "3.6.0");
		awaitCheck();
		restart("3.7.0");
		assertVersions("3.7.0", "3.6.0");
		assertThat(status().getDowngradeInfo().getTargetVersion()).isEqualTo("3.6.0");
		awaitCheck();
		assertVersions("3.7.0", "3.6.0");
	}

	@Test
	void versionChangesAtTheStartIfTheDowngradeWasCancelledBefore() throws Exception {
		start("3.7.0");
		downgrade(DowngradeAction.ENABLE, "3.6.0");
		awaitCheck();
		downgrade(DowngradeAction.CANCEL, "");
		restart("3.7.0");
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		assertVersions("3.7.0", "3.7.0");
	}

	/** As in etcd. */
	@Test
	void olderServerEndsTheDowngradeToItsVersion() throws Exception {
		start("3.7.0");
		downgrade(DowngradeAction.ENABLE, "3.6.0");
		awaitCheck();
		restart("3.6.5");
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		assertVersions("3.6.5", "3.6.0");
		assertThat(status().getDowngradeInfo().getEnabled()).isFalse();
	}

	/**
	 * As in etcd, the request is accepted but has no effect.
	 */
	@Test
	void downgradeByTwoVersionsHasNoEffect() throws Exception {
		start("3.7.0");
		downgrade(DowngradeAction.ENABLE, "3.6.0");
		awaitCheck();
		downgrade(DowngradeAction.CANCEL, "");
		assertThat(downgrade(DowngradeAction.ENABLE, "3.5.0")).isEqualTo("3.6");
		awaitCheck();
		assertVersions("3.7.0", "3.6.0");
		downgrade(DowngradeAction.CANCEL, "");
		awaitCheck();
		assertVersions("3.7.0", "3.7.0");
	}

	private void start(String version) {
		this.server = KvServer.open(KvServerOptions.builder()
			.port(Loopback.PORT)
			.dataDirectory(this.directory.resolve("data"))
			.version(version)
			.clock(this.clock)
			.build());
		this.server.listen();
		this.channel = ManagedChannelBuilder.forAddress("127.0.0.1", this.server.port()).usePlaintext().build();
	}

	private void restart(String version) {
		stop();
		start(version);
	}

	private void awaitCheck() {
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		this.clock.advance(CHECK_INTERVAL);
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
	}

	private void assertVersions(String server, String cluster) throws Exception {
		StatusResponse status = status();
		assertThat(status.getVersion()).isEqualTo(server);
		assertThat(status.getStorageVersion()).isEqualTo(cluster);
		assertThat(get("/version")).isEqualTo("{\"etcdserver\":\"" + server + "\",\"etcdcluster\":\"" + cluster
				+ "\",\"storage\":\"" + cluster + "\"}");
		assertThat(metric())
			.contains("etcd_cluster_version{cluster_version=\"" + cluster.replaceFirst("\\.0$", "") + "\"} 1");
		assertThat(maintenance().snapshot(SnapshotRequest.getDefaultInstance()).next().getVersion()).isEqualTo(cluster);
	}

	private List<String> metric() throws Exception {
		return get("/metrics").lines().filter((line) -> line.startsWith("etcd_cluster_version")).sorted().toList();
	}

	private String get(String path) throws Exception {
		return Loopback.get(this.server.port(), path).body();
	}

	private String downgrade(DowngradeAction action, String version) {
		return maintenance().downgrade(DowngradeRequest.newBuilder().setAction(action).setVersion(version).build())
			.getVersion();
	}

	private StatusResponse status() {
		return maintenance().status(StatusRequest.getDefaultInstance());
	}

	private static void assertRefused(ThrowingCallable call, String message) {
		assertThatThrownBy(call).hasMessage(message);
	}

	private MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
		return MaintenanceGrpc.newBlockingStub(this.channel).withDeadlineAfter(60, TimeUnit.SECONDS);
	}

}
