package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.report.KvServerStatus;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Status, metrics and snapshots for the application. */
@Timeout(300)
class KvServerStatusTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private KvServer server;

	@BeforeEach
	void open() {
		this.server = KvServer.open(KvServerOptions.builder()
			.name("m1")
			.dataDirectory(this.directory.resolve("data"))
			.port(Loopback.PORT)
			.build());
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void statusContainsTheStateOfTheServer() throws Exception {
		this.server.store().put("a", utf8("1"), TIMEOUT);
		this.server.store().put("b", utf8("1"), TIMEOUT);
		this.server.store().delete("b", TIMEOUT);
		this.server.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).get(60, TimeUnit.SECONDS);
		this.server.store().compact(CompactionRequest.newBuilder().setRevision(3).build()).get(60, TimeUnit.SECONDS);
		KvServerStatus status = this.server.status();
		assertThat(status.name()).isEqualTo("m1");
		assertThat(status.version()).isEqualTo("3.7.0");
		assertThat(status.revision()).isEqualTo(4);
		assertThat(status.compactRevision()).isEqualTo(3);
		assertThat(status.keys()).isOne();
		assertThat(status.leases()).isOne();
		assertThat(status.leaderId()).isEqualTo(status.memberId()).isNotZero();
		assertThat(status.committedIndex()).isEqualTo(status.appliedIndex()).isPositive();
		assertThat(status.space().size()).isPositive();
		assertThat(status.space().quota()).isEqualTo(2L << 30);
		assertThat(status.alarms()).isEmpty();
		assertThat(status.watches().watchers()).isZero();
		assertThat(status.members()).singleElement().satisfies((member) -> {
			assertThat(member.getName()).isEqualTo("m1");
			assertThat(member.getID()).isEqualTo(status.memberId());
			assertThat(member.getClientURLsList()).isEmpty();
		});
	}

	@Test
	void statusContainsAlarmsAndClientUrls() {
		this.server.listen();
		try (ClosableChannel channel = new ClosableChannel(channel(1 << 20))) {
			MaintenanceGrpc.newBlockingStub(channel)
				.alarm(AlarmRequest.newBuilder()
					.setAction(AlarmRequest.AlarmAction.ACTIVATE)
					.setAlarm(AlarmType.NOSPACE)
					.build());
		}
		assertThat(this.server.status().alarms()).singleElement()
			.satisfies((alarm) -> assertThat(alarm.getAlarm()).isEqualTo(AlarmType.NOSPACE));
		assertThat(this.server.status().members().get(0).getClientURLsList())
			.containsExactly("http://" + this.server.addresses().get(0).getHostString() + ":" + this.server.port());
	}

	@Test
	void closedServerHasNoStatus() {
		this.server.close();
		assertThatIllegalStateException().isThrownBy(this.server::status);
		assertThatIllegalStateException().isThrownBy(() -> this.server.saveSnapshot(this.directory.resolve("s")));
		assertThat(ServerInternals.of(this.server).metric("etcd_server_has_leader")).isNull();
		assertThat(ServerInternals.of(this.server).slowestWatchers(1)).isCompletedWithValue(List.of());
	}

	@Test
	void singleMetricIsEqualToThatInAllMetrics() {
		this.server.store().put("a", utf8("1"), TIMEOUT);
		MetricFamily one = requireNonNull(ServerInternals.of(this.server).metric("etcd_mvcc_put_total"));
		assertThat(ServerInternals.of(this.server).metrics()).contains(one);
		assertThat(one.samples()).singleElement().satisfies((sample) -> assertThat(sample.value()).isOne());
		assertThat(ServerInternals.of(this.server).metric("etcd_mvcc_no_such_total")).isNull();
	}

	@Test
	void thereIsNoSlowWatcherWithoutWatches() throws Exception {
		assertThat(ServerInternals.of(this.server).slowestWatchers(3).get(60, TimeUnit.SECONDS)).isEmpty();
	}

	@Test
	void watcherThatDoesNotReadIsTheSlowest() throws Exception {
		this.server.listen();
		ManagedChannel channel = channel(1 << 16);
		ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
		try {
			call.start(new ClientCall.Listener<>() {
			}, new Metadata());
			call.sendMessage(WatchRequest.newBuilder()
				.setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l")))
				.build());
			ByteString large = ByteString.copyFrom(new byte[64 << 10]);
			List<SlowWatcher> slowest = List.of();
			// More than fits into all buffers of the connection.
			while (slowest.isEmpty() || slowest.get(0).revisionsBehind() < 20) {
				this.server.store().put("k", large, TIMEOUT);
				slowest = ServerInternals.of(this.server).slowestWatchers(3).get(60, TimeUnit.SECONDS);
			}
			long before = slowest.get(0).revisionsBehind();
			this.server.store().put("k", large, TIMEOUT);
			assertThat(ServerInternals.of(this.server).slowestWatchers(1).get(60, TimeUnit.SECONDS)).singleElement()
				.satisfies((slow) -> {
					assertThat(slow.key()).isEqualTo(utf8("k"));
					assertThat(slow.rangeEnd()).isEqualTo(utf8("l"));
					assertThat(slow.revisionsBehind()).isGreaterThan(before);
					assertThat(slow.nextRevision() + slow.revisionsBehind() - 1)
						.isEqualTo(this.server.status().revision());
				});
			assertThat(this.server.status().watches().slowWatchers()).isOne();
		}
		finally {
			call.cancel("done", null);
			channel.shutdownNow();
		}
	}

	@Test
	void skippedRevisionsAreNoLag() throws Exception {
		// More than fits into all buffers of the connection.
		int changes = 64;
		for (int i = 0; i < changes; i++) {
			this.server.store().put("k", ByteString.copyFrom(new byte[256 << 10]), TIMEOUT);
		}
		this.server.close();
		this.server = KvServer.open(KvServerOptions.builder()
			.name("m1")
			.dataDirectory(this.directory.resolve("data"))
			.port(Loopback.PORT)
			.continueRevisions(true)
			.build());
		this.server.listen();
		ManagedChannel channel = channel(1 << 16);
		ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
		try {
			call.start(new ClientCall.Listener<>() {
			}, new Metadata());
			call.sendMessage(WatchRequest.newBuilder()
				.setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8("k")).setStartRevision(2))
				.build());
			List<SlowWatcher> slowest = List.of();
			while (slowest.isEmpty()) {
				slowest = ServerInternals.of(this.server).slowestWatchers(1).get(60, TimeUnit.SECONDS);
			}
			long received = slowest.getFirst().nextRevision() - 2;
			assertThat(this.server.status().revision()).isGreaterThan(1L << 40);
			// The revision after the skip counts as one.
			assertThat(slowest.getFirst().revisionsBehind()).isEqualTo(changes - received + 1);
		}
		finally {
			call.cancel("done", null);
			channel.shutdownNow();
		}
	}

	@Test
	void savedSnapshotCanBeRestored() throws IOException {
		this.server.store().put("a", utf8("1"), TIMEOUT);
		Path file = this.directory.resolve("snapshot.db");
		KvSnapshot saved = this.server.saveSnapshot(file);
		assertThat(saved.file()).isEqualTo(file).hasSize(saved.sizeBytes());
		assertThat(saved.sizeBytes() % 512).isEqualTo(32);
		assertThat(saved.revision()).isEqualTo(2);
		try (KvServer restored = KvServer.open(KvServerOptions.builder()
			.dataDirectory(this.directory.resolve("restored"))
			.restore(RestoreOptions.of(file))
			.build())) {
			assertThat(restored.store().get("a", TIMEOUT)).isEqualTo(utf8("1"));
		}
	}

	@Test
	void snapshotIsSavedAfterAnEarlierAttemptWasKilled() throws IOException {
		Path file = this.directory.resolve("snapshot.db");
		Files.writeString(this.directory.resolve("snapshot.db.part"), "incomplete");
		assertThat(this.server.saveSnapshot(file).file()).exists();
	}

	@Test
	void snapshotDoesNotReplaceAFile() throws IOException {
		Path file = Files.writeString(this.directory.resolve("existing"), "x");
		assertThatExceptionOfType(FileAlreadyExistsException.class).isThrownBy(() -> this.server.saveSnapshot(file));
		assertThat(file).hasContent("x");
	}

	private ManagedChannel channel(int windowBytes) {
		return NettyChannelBuilder.forAddress("127.0.0.1", this.server.port())
			.usePlaintext()
			.initialFlowControlWindow(windowBytes)
			.build();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
