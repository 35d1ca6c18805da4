package dev.kvserver.conformance.cases;

import java.nio.file.Path;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The identity of a member and the length of its log, after the first start and a restart
 * (etcd-contract section 2.11).
 */
@Tag("real-etcd")
class IdentityCasesTests {

	private static final List<String> URLS = List.of("http://b:2380", "http://a:2380");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@Test
	void idsPeerUrlsAndRaftIndexAreThoseOfEtcd() {
		String[] first = { "--initial-advertise-peer-urls=" + String.join(",", URLS),
				"--initial-cluster=default=" + URLS.get(0) + ",default=" + URLS.get(1), "--initial-cluster-token=t" };
		try (EtcdProcess etcd = new EtcdProcess(EtcdBinary.reference(), first)) {
			for (int start = 0; start < 3; start++) {
				etcd.start();
				ClusterOptions cluster = (start == 0) ? ClusterOptions.builder().peerUrls(URLS).token("t").build()
						: ClusterOptions.DEFAULTS;
				try (KvServer ours = ours(cluster)) {
					compare(etcd.port(), ours.port(), 4 + 3 * start);
				}
				etcd.kill();
			}
		}
	}

	/**
	 * etcd writes the last two entries of a first start when it already accepts requests.
	 */
	private static void compare(int etcd, int ours, int index) {
		try (Connection left = new Connection(etcd); Connection right = new Connection(ours)) {
			StatusResponse expected = await().until(() -> status(left), (status) -> status.getRaftIndex() >= index);
			assertThat(expected.getRaftIndex()).isEqualTo(index);
			StatusResponse actual = status(right);
			assertThat(actual.getHeader()).isEqualTo(expected.getHeader());
			assertThat(actual.getLeader()).isEqualTo(expected.getLeader());
			assertThat(actual.getRaftIndex()).isEqualTo(expected.getRaftIndex());
			assertThat(actual.getRaftAppliedIndex()).isEqualTo(expected.getRaftAppliedIndex());
			assertThat(members(right)).isEqualTo(members(left));
			PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
			assertThat(KVGrpc.newBlockingStub(right.channel()).put(put))
				.isEqualTo(KVGrpc.newBlockingStub(left.channel()).put(put));
		}
	}

	private static StatusResponse status(Connection connection) {
		return MaintenanceGrpc.newBlockingStub(connection.channel()).status(StatusRequest.getDefaultInstance());
	}

	/** Without the client URLs, since the ports differ. */
	private static MemberListResponse members(Connection connection) {
		MemberListResponse.Builder members = ClusterGrpc.newBlockingStub(connection.channel())
			.memberList(MemberListRequest.getDefaultInstance())
			.toBuilder();
		members.getMembersBuilderList().forEach(Member.Builder::clearClientURLs);
		return members.build();
	}

	private KvServer ours(ClusterOptions cluster) {
		return LocalServer.start(KvServerOptions.builder().cluster(cluster).dataDirectory(this.directory));
	}

}
