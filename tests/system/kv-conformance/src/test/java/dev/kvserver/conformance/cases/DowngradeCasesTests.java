package dev.kvserver.conformance.cases;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.grpc.StorageVersions;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvserver.proto.etcdserverpb.DowngradeResponse;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * A complete downgrade, with a restart in between (etcd-contract section 2.12). etcd
 * updates the version of the cluster periodically, so the test waits for it.
 */
@Tag("real-etcd")
class DowngradeCasesTests {

	private static final HttpClient HTTP = HttpClient.newHttpClient();

	@Test
	void versionGoesDownStaysOverARestartAndComesBack() {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 7)).isTrue();
		List<String> left;
		try (ServerUnderTest etcd = EtcdProcess.startFast(EtcdBinary.reference())) {
			left = play(etcd);
		}
		try (ServerUnderTest candidate = Candidates.start(true)) {
			assertThat(play(candidate)).isEqualTo(left);
		}
		assertThat(left).contains("ENABLE 3.6: 3.7", "CANCEL : 3.6", "snapshot 3.6.0", "snapshot 3.7.0",
				"etcd_cluster_version{cluster_version=\"3.6\"} 1", "etcd_cluster_version{cluster_version=\"3.7\"} 0");
	}

	private static List<String> play(ServerUnderTest server) {
		List<String> transcript = new ArrayList<>();
		try (Connection connection = new Connection(server.port())) {
			recordVersions(server, connection, transcript);
			ask(connection, transcript, DowngradeAction.VALIDATE, "3.6");
			ask(connection, transcript, DowngradeAction.ENABLE, "3.6");
			StorageVersions.await(connection, "3.6.0");
			recordVersions(server, connection, transcript);
			refused(connection, transcript);
		}
		server.kill();
		server.start();
		try (Connection connection = new Connection(server.port())) {
			recordVersions(server, connection, transcript);
			refused(connection, transcript);
			ask(connection, transcript, DowngradeAction.CANCEL, "");
			StorageVersions.await(connection, "3.7.0");
			recordVersions(server, connection, transcript);
			ask(connection, transcript, DowngradeAction.CANCEL, "");
			ask(connection, transcript, DowngradeAction.VALIDATE, "3.6");
		}
		return transcript;
	}

	private static void refused(Connection connection, List<String> transcript) {
		for (String version : List.of("3.7", "3.6", "3.5", "3.4", "x")) {
			ask(connection, transcript, DowngradeAction.VALIDATE, version);
			ask(connection, transcript, DowngradeAction.ENABLE, version);
		}
	}

	private static void ask(Connection connection, List<String> transcript, DowngradeAction action, String version) {
		Outcome outcome = connection.run(Call.of(MaintenanceGrpc.getDowngradeMethod(),
				DowngradeRequest.newBuilder().setAction(action).setVersion(version).build()));
		transcript.add(action + " " + version + ": "
				+ (outcome.isOk() ? ((DowngradeResponse) outcome.message()).getVersion() : outcome));
	}

	/**
	 * Records everything that contains a version, and data that must not depend on it.
	 */
	private static void recordVersions(ServerUnderTest server, Connection connection, List<String> transcript) {
		StatusResponse status = (StatusResponse) run(connection, MaintenanceGrpc.getStatusMethod(),
				StatusRequest.getDefaultInstance())
			.get(0);
		transcript.add(status.getStorageVersion() + " " + status.getDowngradeInfo());
		run(connection, KVGrpc.getPutMethod(),
				PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("downgrade")).build());
		transcript.add(run(connection, MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()).get(0)
			.toString()
			.replaceAll("(?s)header \\{.*?\\}", ""));
		run(connection, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()).stream()
			.map((part) -> "snapshot " + ((SnapshotResponse) part).getVersion())
			.distinct()
			.forEach(transcript::add);
		transcript.add(get(server, "/version").replaceAll("(\"etcdserver\":\"3\\.7\\.)\\d+", "$1PATCH"));
		get(server, "/metrics").lines()
			.filter((line) -> line.startsWith("etcd_cluster_version"))
			.sorted()
			.forEach(transcript::add);
	}

	private static <T extends Message> List<Message> run(Connection connection, MethodDescriptor<T, ?> method,
			T request) {
		Outcome outcome = connection.run(Call.of(method, request));
		assertThat(outcome.isOk()).as(outcome.toString()).isTrue();
		return outcome.messages();
	}

	private static String get(ServerUnderTest server, String path) {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path)).build();
		return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body).join();
	}

}
