package dev.kvserver.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class LargeDeletionTests {

	/** The clock stands still, so the compaction waits for any time. */
	@Test
	@Tag("more-integration")
	void theCompactionThatADeletionCausesWaitsForItsWatcher() {
		KvServerOptions options = KvServerOptions.builder()
			.memoryBytes(MemoryPlan.SMALL_BYTES)
			.earlyCompaction(true)
			.clock(() -> 0)
			.port(Loopback.PORT)
			.build();
		try (AuthServer server = AuthServer.open(options)) {
			KvStore store = server.server().store();
			for (int i = 0; i < 120; i++) {
				store.put("k" + i, ByteString.copyFrom(new byte[100_000]), Duration.ofMinutes(1));
			}
			ByteString all = ByteString.copyFrom(new byte[1]);
			WatchRequest watch = WatchRequest.newBuilder()
				.setCreateRequest(WatchCreateRequest.newBuilder().setKey(all).setRangeEnd(all).setPrevKv(true))
				.build();
			Iterator<WatchResponse> responses = ClientCalls.blockingServerStreamingCall(server.anonymous(),
					WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(32 << 20), watch);
			assertThat(responses.next().getCreated()).isTrue();
			long revision = store.deleteRange(DeleteRangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
				.join()
				.getHeader()
				.getRevision();
			assertThat(responses.next().getEventsList().stream().filter(Event::hasPrevKv).count()).isEqualTo(120);
			await().until(() -> server.server().status().compactRevision() == revision);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("more-integration")
	void writesReturnAfterTheKeysThatFilledTheHeapAreDeletedAtOnce(boolean onDisk, @TempDir Path directory) {
		KvServerOptions.Builder options = KvServerOptions.builder()
			.memoryBytes(MemoryPlan.SMALL_BYTES)
			.earlyCompaction(true);
		try (KvServer server = KvServer.open((onDisk ? options.dataDirectory(directory) : options).build())) {
			KvStore store = server.store();
			store.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build()).join();
			int stored = 0;
			while (puts(store, stored + "k".repeat(200_000), 7)) {
				stored++;
			}
			store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build()).join();
			await().until(() -> puts(store, "small", 0));
			await().until(() -> requireNonNull(ServerInternals.of(server).memory().shares().get(0).used()) < 100_000);
		}
	}

	private static boolean puts(KvStore store, String key, long lease) {
		return store.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build())
			.handle((response, failure) -> failure == null)
			.join();
	}

}
