package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.ServerCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A client takes a revision from one member, and reads at it on another one. */
@Tag("integration")
class SerializableReadTests {

	@Test
	void followerWaitsForARevisionThatItLacks(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3).useProxies(Duration.ofMillis(10)).startAll()) {
			KVGrpc.KVBlockingStub follower = KVGrpc.newBlockingStub(cluster.channel(cluster.follower()));
			for (int i = 0; i < 5; i++) {
				assertThat(follower.range(write(cluster)).getCount()).isOne();
				assertThat(follower.rangeStream(write(cluster)).next().getRangeResponse().getKvsCount()).isOne();
				TxnRequest txn = TxnRequest.newBuilder()
					.addSuccess(RequestOp.newBuilder().setRequestRange(write(cluster)))
					.build();
				assertThat(follower.txn(txn).getResponses(0).getResponseRange().getCount()).isOne();
			}
			RangeRequest future = write(cluster).toBuilder().setRevision(1_000).build();
			assertThatThrownBy(() -> follower.range(future)).hasMessageContaining("future revision");
		}
	}

	/** Writes on the leader, and returns a serializable read of that revision. */
	private static RangeRequest write(ServerCluster cluster) {
		long revision = cluster.get(cluster.leader()).store().put("key", ByteString.EMPTY, Duration.ofMinutes(1));
		return RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("key"))
			.setSerializable(true)
			.setRevision(revision)
			.build();
	}

}
