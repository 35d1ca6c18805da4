package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.internal.store.storage.FaultyDisk;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.SyncPolicy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Options for syncs, flushes, lease checkpoints and compactions. */
@Timeout(300)
class DurabilityOptionsTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final long LEASE = 7;

	private final ManualClock clock = new ManualClock(0);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private KvServerOptions.Builder options() {
		return KvServerOptions.builder()
			.clock(this.clock)
			.dataDirectory(this.directory.resolve("data"))
			.port(Loopback.PORT);
	}

	@ParameterizedTest
	@CsvSource({ "3.7.0, false, 700", "3.5.9, true, 700", "3.5.9, false, 1000", "3.6.0, false, 700" })
	@Tag("integration")
	void remainingTimeOfLeasesSurvivesARestart(String version, boolean persist, long expected) throws Exception {
		KvServerOptions.Builder options = options().version(version)
			.leaseCheckpoint(true)
			.leaseCheckpointPersist(persist);
		Path snapshot = this.directory.resolve("snapshot.db");
		try (AuthServer server = AuthServer.open(options.build())) {
			server.server()
				.store()
				.leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(1_000).build())
				.join();
			ServerInternals.of(server.server()).controls().settle(TIMEOUT);
			this.clock.advance(Duration.ofMillis(300_500));
			ServerInternals.of(server.server()).controls().settle(TIMEOUT);
			assertThat(timeToLive(server).getTTL()).isEqualTo(699);
			assertThat(sample(server, "etcd_server_feature_enabled", "LeaseCheckpoint").value()).isEqualTo(1);
			assertThat(sample(server, "etcd_server_feature_enabled", "LeaseCheckpointPersist").value())
				.isEqualTo(persist ? 1 : 0);
			assertThat(sample(server, "etcd_server_apply_duration_seconds", "LeaseCheckpoint")).isNotNull();
			server.server().saveSnapshot(snapshot);
		}
		for (KvServerOptions.Builder next : List.of(options,
				options().dataDirectory(this.directory.resolve("restored")).restore(RestoreOptions.of(snapshot)))) {
			try (AuthServer server = AuthServer.open(next.build())) {
				assertThat(timeToLive(server).getTTL()).isEqualTo(expected);
				assertThat(timeToLive(server).getGrantedTTL()).isEqualTo(1_000);
				assertThat(server.server().store().leaseKeepAlive(LEASE).join().getTTL()).isEqualTo(1_000);
				assertThat(timeToLive(server).getTTL()).isEqualTo(1_000);
			}
		}
		try (AuthServer server = AuthServer.open(options.build())) {
			assertThat(timeToLive(server).getTTL()).isEqualTo(1_000);
		}
	}

	private static LeaseTimeToLiveResponse timeToLive(AuthServer server) {
		return LeaseGrpc.newBlockingStub(server.anonymous())
			.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build());
	}

	private static MetricSample sample(AuthServer server, String family, String label) {
		return requireNonNull(ServerInternals.of(server.server()).metric(family)).samples()
			.stream()
			.filter((sample) -> sample.toString().contains(label + ",") || sample.toString().contains(label + "]"))
			.findFirst()
			.orElseThrow();
	}

	@Test
	void persistentCheckpointsRequireCheckpoints() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> KvServerOptions.builder().leaseCheckpointPersist(true).build())
			.withMessageContaining("checkpointPersist");
	}

	@Test
	void writesAreSyncedAfterTheIntervalAndNotBefore() {
		FaultyDisk disk = new FaultyDisk();
		try (KvServer server = open(disk, 10)) {
			disk.failSyncs();
			assertThat(put(server)).isNull();
			this.clock.advance(Duration.ofMillis(99));
			ServerInternals.of(server).controls().settle(TIMEOUT);
			assertThat(put(server)).isNull();
			assertThat(server.health().up()).isTrue();
			this.clock.advance(Duration.ofMillis(1));
			await().until(() -> !server.health().up());
			assertThat(put(server)).hasMessageContaining("etcdserver: server stopped");
		}
	}

	@Test
	void numberOfUnsyncedWritesIsLimited() {
		FaultyDisk disk = new FaultyDisk();
		try (KvServer server = open(disk, 2)) {
			// The count begins at a sync, after the entries of the server's start.
			ServerInternals.of(server).controls().settle(TIMEOUT);
			assertThat(put(server)).isNull();
			for (long syncs = disk.syncCount(); disk.syncCount() == syncs;) {
				assertThat(put(server)).isNull();
			}
			disk.failSyncs();
			assertThat(put(server)).isNull();
			assertThat(put(server)).isNull();
			assertThat(put(server)).hasMessageContaining("etcdserver: server stopped");
		}
	}

	private KvServer open(FaultyDisk disk, int maxWrites) {
		SyncPolicy policy = new SyncPolicy.Interval(Duration.ofMillis(100), maxWrites);
		return KvServer.open(options().sync(policy).build(), new DiskOptions(disk, 64 << 10));
	}

	/** Returns the failure, if there is one. */
	private static @Nullable Throwable put(KvServer server) {
		PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
		return server.store().put(request).handle((answer, failure) -> failure).join();
	}

	/** RocksDB has no tables before the first flush. */
	@Test
	void storeIsFlushedAfterTheConfiguredNumberOfEntries() throws Exception {
		try (KvServer server = KvServer.open(options().maxLogEntries(40).maxLogFiles(0).build())) {
			assertThat(tablesAfterPuts(server, 20)).isZero();
			assertThat(tablesAfterPuts(server, 20)).isPositive();
		}
	}

	private long tablesAfterPuts(KvServer server, int count) throws IOException {
		for (int i = 0; i < count; i++) {
			put(server);
		}
		ServerInternals.of(server).controls().settle(TIMEOUT);
		try (Stream<Path> files = Files.list(this.directory.resolve("data/db"))) {
			return files.filter((file) -> file.toString().endsWith(".sst")).count();
		}
	}

	@Test
	void compactionPausesBetweenItsSteps() {
		KvServerOptions options = options().compactionBatchLimit(2).compactionPause(Duration.ofSeconds(1)).build();
		try (KvServer server = KvServer.open(options)) {
			for (int i = 0; i < 7; i++) {
				put(server);
			}
			CompactionRequest request = CompactionRequest.newBuilder().setRevision(8).setPhysical(true).build();
			CompletableFuture<CompactionResponse> compacted = server.store().compact(request);
			int pauses = 0;
			ServerInternals.of(server).controls().settle(TIMEOUT);
			while (!compacted.isDone()) {
				this.clock.advance(Duration.ofSeconds(1));
				ServerInternals.of(server).controls().settle(TIMEOUT);
				pauses++;
			}
			assertThat(pauses).isGreaterThanOrEqualTo(2);
		}
	}

	@Test
	void closeFailsWaitingPhysicalCompaction() {
		KvServerOptions options = options().compactionBatchLimit(1).compactionPause(Duration.ofHours(1)).build();
		CompletableFuture<CompactionResponse> compacted;
		try (KvServer server = KvServer.open(options)) {
			put(server);
			put(server);
			put(server);
			CompactionRequest request = CompactionRequest.newBuilder().setRevision(4).setPhysical(true).build();
			compacted = server.store().compact(request);
			ServerInternals.of(server).controls().settle(TIMEOUT);
			assertThat(compacted).isNotDone();
		}
		assertThat(compacted).failsWithin(TIMEOUT).withThrowableOfType(ExecutionException.class);
	}

	@Test
	void closeFailsWaitingRenewalOfExpiredLease() {
		FaultyDisk disk = new FaultyDisk();
		CompletableFuture<LeaseKeepAliveResponse> renewed;
		try (KvServer server = KvServer.open(options().build(), new DiskOptions(disk, 64 << 10))) {
			server.store().leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10).build()).join();
			ServerInternals.of(server).controls().settle(TIMEOUT);
			disk.failSyncs();
			assertThat(put(server)).isNotNull();
			this.clock.advance(Duration.ofSeconds(11));
			renewed = server.store().leaseKeepAlive(LEASE);
			assertThat(renewed).isNotDone();
		}
		assertThat(renewed).failsWithin(TIMEOUT).withThrowableOfType(ExecutionException.class);
	}

}
