package dev.kvserver.raft.internal;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.server.HangingDisk;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The probes of a server whose disk hangs. */
@Tag("more-integration")
class HungDiskProbeTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void probesFailUntilTheDiskReturns(boolean single, @TempDir Path directory) throws IOException {
		HangingDisk disk = new HangingDisk();
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			cluster.openWith((member, options) -> disk.open(options.build()));
			if (single) {
				cluster.launchAlone(cluster.add());
			}
			else {
				cluster.launch(cluster.add());
			}
			ManagedChannel channel = cluster.channel(cluster.leader());
			try {
				check(cluster.get(0), disk, channel);
			}
			finally {
				disk.resume();
				channel.shutdownNow();
			}
		}
	}

	private static void check(KvServer server, HangingDisk disk, ManagedChannel channel) throws IOException {
		Iterator<HealthCheckResponse> changes = HealthGrpc.newBlockingStub(channel)
			.withDeadlineAfter(2, TimeUnit.MINUTES)
			.watch(HealthCheckRequest.getDefaultInstance());
		assertThat(changes.next().getStatus()).isEqualTo(ServingStatus.SERVING);
		disk.hang();
		CompletableFuture<PutResponse> put = server.store()
			.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
		assertThat(changes.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
		assertThat(statuses(server)).containsOnly(503);
		assertThat(server.health().up()).isFalse();
		assertThat(server.health().reason()).contains("the log", "has not finished");
		assertThat(put).isNotCompleted();
		disk.resume();
		assertThat(changes.next().getStatus()).isEqualTo(ServingStatus.SERVING);
		await("the probes").until(() -> server.health().up() && statuses(server).equals(List.of(200, 200, 200)));
	}

	private static List<Integer> statuses(KvServer server) throws IOException {
		List<Integer> statuses = new ArrayList<>();
		for (String path : List.of("/health", "/readyz", "/livez")) {
			URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
			HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
			statuses.add(connection.getResponseCode());
			connection.disconnect();
		}
		return statuses;
	}

}
