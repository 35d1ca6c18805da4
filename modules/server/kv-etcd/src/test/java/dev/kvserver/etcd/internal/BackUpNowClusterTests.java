package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Backups on request and the positions of members, on each kind of replica. */
@Tag("integration")
class BackUpNowClusterTests {

	private final Map<String, Integer> ports = new LinkedHashMap<>();

	private final List<KvServer> servers = new ArrayList<>();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	@TempDir
	private Path directory;

	@BeforeEach
	void createLocation() throws IOException {
		Files.createDirectories(this.directory.resolve("backups/timelines"));
	}

	@AfterEach
	void close() {
		this.servers.forEach(KvServer::close);
	}

	@Test
	void withTheAutopilotEachReplicaAsksTheLeaderAndKnowsAllRevisions() throws Exception {
		start(true, "a", "b", "c", "client");
		await().until(() -> this.servers.stream().allMatch((each) -> requireNonNull(each.cluster()).complete()));
		for (KvServer server : this.servers) {
			long first = put(server);
			await().ignoreExceptions().until(() -> server.admin().backUp() == first);
			long second = put(server);
			await().untilAsserted(
					() -> assertThat(backUpInConsole(server)).contains("\"archived_revision\":\"" + second + "\""));
		}
		long last = put(this.servers.get(0));
		for (KvServer server : this.servers) {
			await().untilAsserted(() -> assertThat(requireNonNull(server.cluster()).members())
				.extracting(KvClusterStatus.MemberStatus::revision)
				.containsExactly(last, last, last));
		}
	}

	@Test
	void withoutTheAutopilotAFollowerNamesTheLeader() throws Exception {
		start(false, "a", "b", "c");
		await().untilAsserted(() -> {
			List<String> replies = new ArrayList<>();
			for (KvServer server : this.servers) {
				replies.add(backUpInConsole(server));
			}
			List<String> done = replies.stream().filter((reply) -> reply.contains("archived_revision")).toList();
			assertThat(done).hasSize(1);
			String leader = this.servers.get(replies.indexOf(done.get(0))).options().name();
			assertThat(replies).filteredOn((reply) -> reply.contains("only the leader makes backups. Ask " + leader))
				.hasSize(2);
		});
	}

	private void start(boolean autopilot, String... names) throws Exception {
		for (String name : List.of("a", "b", "c")) {
			this.ports.put(name, Ports.reserve());
		}
		for (String name : names) {
			FlagValues flags = MemberFlags.of(this.directory, name, this.ports.getOrDefault(name, Ports.reserve()));
			flags.set(EtcdFlag.AUTOPILOT, Boolean.toString(autopilot));
			flags.set(EtcdFlag.BACKUP_LOCATION, "file:" + this.directory.resolve("backups"));
			flags.set(EtcdFlag.BACKUP_INTERVAL, "1h");
			flags.set(EtcdFlag.INITIAL_CLUSTER,
					this.ports.entrySet()
						.stream()
						.map((each) -> each.getKey() + "=http://127.0.0.1:" + each.getValue())
						.collect(Collectors.joining(",")));
			if (autopilot) {
				flags.set(EtcdFlag.CLUSTER_SIZE, "3");
			}
			this.servers.add(new ServerProcess(flags, Map.of()).start());
		}
	}

	private static long put(KvServer server) {
		return await().ignoreExceptions()
			.until(() -> server.store().put("key", ByteString.EMPTY, Duration.ofSeconds(30)),
					(revision) -> revision > 0);
	}

	private String backUpInConsole(KvServer server) throws IOException, InterruptedException {
		URI uri = URI.create("http://127.0.0.1:" + server.port() + "/console/api/inspect/backup");
		HttpRequest request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString("{}")).build();
		return this.http.send(request, HttpResponse.BodyHandlers.ofString()).body();
	}

}
