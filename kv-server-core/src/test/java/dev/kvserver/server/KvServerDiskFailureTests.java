package dev.kvserver.server;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.store.storage.FaultyDisk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * A server with a disk that fails under load, and the next start with the same directory.
 */
@Timeout(300)
class KvServerDiskFailureTests {

	/** Small, so that the log soon needs a new segment. */
	private static final long SEGMENT_BYTES = 64 << 10;

	private static final int CONCURRENT = 64;

	private static final String STOPPED = "UNAVAILABLE: etcdserver: server stopped";

	private static final ByteString VALUE = ByteString.copyFrom(new byte[1_000]);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private final FaultyDisk disk = new FaultyDisk();

	/** The revision of each put that was acknowledged. */
	private final Map<String, Long> acknowledged = new TreeMap<>();

	private int puts;

	/** The type of failure. */
	enum Fault {

		/** There is no space for the next segment. */
		FULL,

		/** The next sync of the log fails, and unsynced data is lost. */
		SYNC,

		/** Old segments cannot be deleted. */
		DELETION;

		void strike(FaultyDisk disk) {
			switch (this) {
				case FULL -> disk.fillUp();
				case SYNC -> disk.failSyncs();
				case DELETION -> disk.failDeletions();
			}
		}

	}

	@ParameterizedTest
	@EnumSource
	@Tag("integration")
	void allCallsCompleteAndNoAcknowledgedWriteIsLost(Fault fault) throws Exception {
		try (KvServer server = open(new DiskOptions(this.disk, SEGMENT_BYTES))) {
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				Iterator<HealthCheckResponse> health = HealthGrpc.newBlockingStub(channel)
					.watch(HealthCheckRequest.getDefaultInstance());
				assertThat(health.next().getStatus()).isEqualTo(ServingStatus.SERVING);
				assertThat(putSome(channel)).isEmpty();
				fault.strike(this.disk);
				List<String> refusals = putSome(channel);
				while (refusals.isEmpty()) {
					refusals = putSome(channel);
				}
				assertThat(refusals).containsOnly(STOPPED);
				assertThat(health.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
				assertIsDown(server, channel);
			}
		}
		assertNextStartHasAllKeys();
	}

	@Test
	void healthIsReportedIfThePortIsOpenedAfterAFailure() throws Exception {
		try (KvServer server = open(new DiskOptions(this.disk, SEGMENT_BYTES))) {
			this.disk.failSyncs();
			assertThatExceptionOfType(ExecutionException.class)
				.isThrownBy(() -> server.store().put(put("a")).get(60, TimeUnit.SECONDS))
				.withMessageContaining("etcdserver: server stopped");
			await().until(() -> !server.health().up());
			assertThat(server.health().reason()).contains("kv-apply: syncing " + this.directory, ".log failed");
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				assertThat(check(channel)).isEqualTo(ServingStatus.NOT_SERVING);
			}
		}
	}

	/**
	 * Puts many new keys concurrently, and returns the errors. All calls must complete.
	 */
	private List<String> putSome(Channel channel) throws InterruptedException, TimeoutException {
		Map<String, Future<PutResponse>> answers = new TreeMap<>();
		for (int i = 0; i < CONCURRENT; i++) {
			String key = "key%06d".formatted(this.puts++);
			answers.put(key, KVGrpc.newFutureStub(channel).put(put(key)));
		}
		List<String> errors = new ArrayList<>();
		for (Map.Entry<String, Future<PutResponse>> answer : answers.entrySet()) {
			try {
				PutResponse response = answer.getValue().get(60, TimeUnit.SECONDS);
				this.acknowledged.put(answer.getKey(), response.getHeader().getRevision());
			}
			catch (ExecutionException ex) {
				errors.add(Status.fromThrowable(ex).getCode() + ": " + Status.fromThrowable(ex).getDescription());
			}
		}
		return errors;
	}

	private void assertIsDown(KvServer server, Channel channel) throws IOException, InterruptedException {
		assertThat(check(channel)).isEqualTo(ServingStatus.NOT_SERVING);
		assertThat(server.health().up()).isFalse();
		HttpResponse<String> health = Loopback.get(server.port(), "/health");
		assertThat(health.statusCode()).isEqualTo(503);
		assertThat(health.body()).startsWith("{\"health\":\"false\"");
		assertThatExceptionOfType(StatusRuntimeException.class)
			.isThrownBy(() -> KVGrpc.newBlockingStub(channel).put(put("late")))
			.withMessage(STOPPED);
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(
				() -> LeaseGrpc.newBlockingStub(channel).leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()))
			.withMessage(STOPPED);
		assertThat(read(KVGrpc.newBlockingStub(channel))).containsExactlyEntriesOf(this.acknowledged);
	}

	private void assertNextStartHasAllKeys() {
		try (KvServer server = open(new DiskOptions(new FileDisk(), SEGMENT_BYTES))) {
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
				assertThat(read(kv)).containsAllEntriesOf(this.acknowledged);
				assertThat(check(channel)).isEqualTo(ServingStatus.SERVING);
				long revision = kv.put(put("after")).getHeader().getRevision();
				assertThat(this.acknowledged.values()).allMatch((earlier) -> earlier < revision);
			}
		}
	}

	private static Map<String, Long> read(KVGrpc.KVBlockingStub kv) {
		RangeResponse all = kv
			.range(RangeRequest.newBuilder().setKey(utf8("key")).setRangeEnd(utf8("kez")).setKeysOnly(true).build());
		Map<String, Long> revisions = new TreeMap<>();
		all.getKvsList().forEach((pair) -> revisions.put(pair.getKey().toStringUtf8(), pair.getModRevision()));
		return revisions;
	}

	private static ServingStatus check(Channel channel) {
		return HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()).getStatus();
	}

	private static PutRequest put(String key) {
		return PutRequest.newBuilder().setKey(utf8(key)).setValue(VALUE).build();
	}

	private KvServer open(DiskOptions use) {
		return KvServer.open(KvServerOptions.builder()
			.port(Loopback.PORT)
			.onFailure(FailurePolicy.STAY)
			.dataDirectory(this.directory)
			.build(), use);
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
