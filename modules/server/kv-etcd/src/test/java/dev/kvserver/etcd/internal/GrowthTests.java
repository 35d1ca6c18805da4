package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Adds members to a running server that was started alone, as kubeadm does. */
@Tag("integration")
class GrowthTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@TempDir
	private Path directory;

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void singleServerBecomesTheFirstMemberOfACluster(boolean restarted) throws Exception {
		int port = Ports.reserve();
		int added = Ports.reserve();
		ServerProcess first = new ServerProcess(MemberFlags.of(this.directory, "first", port), Map.of());
		KvServer server = first.start();
		try {
			server.store().put("before", ByteString.copyFromUtf8("a"), TIMEOUT);
			// A learner, or a member that votes as soon as it has the data.
			assertThat(add(server, added, restarted)).contains("\"peerURLs\":[\"http://127.0.0.1:" + added);
			if (restarted) {
				server.close();
				server = first.start();
			}
			// Nothing changes before the member is started.
			server.store().put("between", ByteString.EMPTY, TIMEOUT);
			ServerProcess second = new ServerProcess(joining(port, added), Map.of());
			try (KvServer joined = second.start()) {
				second.awaitReady(joined);
				assertThat(joined.store().get("before", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("a"));
				joined.store().put("after", ByteString.copyFromUtf8("b"), TIMEOUT);
				assertThat(server.store().get("after", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("b"));
				assertThat(server.status().members()).extracting(Member::getName)
					.containsExactlyInAnyOrder("first", "second");
			}
		}
		finally {
			server.close();
		}
	}

	/** Otherwise, it could not be opened again. */
	@Test
	void serverWithRequestsThatAreTooLargeForMembersStaysAlone() throws Exception {
		int port = Ports.reserve();
		FlagValues flags = MemberFlags.of(this.directory, "first", port);
		flags.set(EtcdFlag.MAX_REQUEST_BYTES, Integer.toString(32 << 20));
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			long term = server.status().term();
			add(server, Ports.reserve(), false);
			HttpRequest members = HttpRequest
				.newBuilder(URI.create("http://127.0.0.1:" + port + "/members?linearizable=true"))
				.build();
			assertThat(HttpClient.newHttpClient().send(members, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
			server.store().put("key", ByteString.EMPTY, TIMEOUT);
			assertThat(server.status().term()).isEqualTo(term);
		}
	}

	private FlagValues joining(int first, int second) throws Exception {
		FlagValues flags = MemberFlags.of(this.directory, "second", second);
		flags.set(EtcdFlag.INITIAL_CLUSTER, "first=http://127.0.0.1:" + first + ",second=http://127.0.0.1:" + second);
		flags.set(EtcdFlag.INITIAL_CLUSTER_STATE, "existing");
		return flags;
	}

	private static String add(KvServer server, int peerPort, boolean learner) throws IOException, InterruptedException {
		URI uri = URI.create("http://127.0.0.1:" + server.port() + "/v3/cluster/member/add");
		String json = "{\"peerURLs\":[\"http://127.0.0.1:" + peerPort + "\"],\"isLearner\":" + learner + "}";
		HttpRequest request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(json)).build();
		return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
	}

}
