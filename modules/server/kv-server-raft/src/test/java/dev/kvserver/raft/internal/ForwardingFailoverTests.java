package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The calls of an application that were forwarded to a leader which then loses its
 * majority.
 */
@Timeout(300)
@Tag("more-integration")
class ForwardingFailoverTests {

	private static final int FORWARDER = 3;

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	@Test
	void aReadIsRepeatedAndAWriteIsGivenUpBeforeTheyTimeOut(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 4).customize(new ReplicaTemplate().voters(3))) {
			cluster.startAll();
			// On a busy machine, an election can take as long as the calls may.
			await("a failover in time").untilAsserted(() -> {
				cluster.awaitVoters(3);
				cluster.put(FORWARDER, "before");
				failOver(cluster.get(cluster.leader()), cluster.get(FORWARDER).store());
			});
		}
	}

	private static void failOver(KvServer leader, KvStore forwarder) {
		ServerInternals.of(leader).controls().isolate(true);
		try {
			CompletableFuture<String> read = outcome(forwarder.range(RangeRequest.newBuilder().setKey(KEY).build()));
			CompletableFuture<String> write = outcome(forwarder.put(PutRequest.newBuilder().setKey(KEY).build()));
			assertThat(read.join()).isEqualTo("done");
			assertThat(write.join()).contains("KvUnavailableException", "The leader has changed");
		}
		finally {
			ServerInternals.of(leader).controls().isolate(false);
		}
	}

	private static CompletableFuture<String> outcome(CompletableFuture<?> call) {
		return call.handle((response, failure) -> (failure != null) ? failure.toString() : "done");
	}

}
