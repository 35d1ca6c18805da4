package dev.kvserver.server;

import java.time.Duration;
import java.util.Iterator;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.options.CompactionOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class LargeDeletionTests {

	/** The clock stands still, so the compaction waits for any time. */
	@Test
	void theCompactionThatADeletionCausesWaitsForItsWatcher() {
		KvServerOptions options = KvServerOptions.builder()
			.memoryBytes(MemoryPlan.SMALL_BYTES)
			.compaction(CompactionOptions.DEFAULTS.withEarly(true))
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

}
