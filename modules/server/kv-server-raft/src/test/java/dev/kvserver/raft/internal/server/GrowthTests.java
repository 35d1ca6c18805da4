package dev.kvserver.raft.internal.server;

import java.nio.file.Path;
import java.util.function.UnaryOperator;

import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A single server that changes from its own log to Raft while it runs. */
@Tag("integration")
class GrowthTests {

	@Test
	void singleServerKeepsItsDataAndItsPortWhenAMemberJoins(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 1)) {
			PeerOptions growth = PeerOptions.builder(cluster.peerUrls()).existing(true).build();
			cluster
				.customize((options) -> options.cluster(options.build().cluster().toBuilder().growth(growth).build()));
			cluster.launchAlone(0);
			cluster.put(0, "before");
			int port = cluster.get(0).port();
			ManagedChannel channel = cluster.channel(0);
			try {
				MemberAddRequest add = MemberAddRequest.newBuilder().addPeerURLs(cluster.url(cluster.add())).build();
				assertThat(ClusterGrpc.newBlockingStub(channel).memberAdd(add).getMembersList()).hasSize(2);
			}
			finally {
				channel.shutdownNow();
			}
			cluster.customize(UnaryOperator.identity()).start(1, (peers) -> peers.existing(true));
			cluster.put(1, "after");
			assertThat(cluster.has(1, "before")).isTrue();
			assertThat(cluster.has(0, "after")).isTrue();
			assertThat(cluster.get(0).port()).isEqualTo(port);
		}
	}

}
