package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.NextRelease;
import dev.kvserver.server.report.KvClusterStatus.Role;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Replicas with the same flags, in this JVM. */
@Timeout(value = 180, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class AutopilotProcessTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString VALUE = ByteString.copyFromUtf8("value");

	private final Map<String, Integer> ports = new LinkedHashMap<>();

	private final Map<String, Running> replicas = new HashMap<>();

	@TempDir
	private Path directory;

	@AfterEach
	void close() {
		this.replicas.values().forEach((replica) -> replica.server().close());
	}

	@Test
	void replicasAreReadyInTheirRolesAndSurviveDamageAndRemoval() throws Exception {
		for (String name : List.of("a", "b", "c")) {
			this.ports.put(name, Ports.reserve());
		}
		for (String name : List.of("a", "b", "c", "client")) {
			start(name);
		}
		assertThat(awaitReady("client")).isEqualTo(Role.CLIENT);
		for (String name : this.ports.keySet()) {
			assertThat(awaitReady(name)).isEqualTo(Role.VOTER);
		}
		await().ignoreExceptions().untilAsserted(() -> server("client").store().put("key", VALUE, TIMEOUT));

		long lost = server("c").status().memberId();
		server("c").close();
		Files.move(this.directory.resolve("c/member/log"), this.directory.resolve("lost"));
		start("c");
		assertThat(awaitReady("c")).isEqualTo(Role.VOTER);
		assertThat(server("c").status().memberId()).isNotEqualTo(lost);
		await().ignoreExceptions().until(() -> VALUE.equals(server("c").store().get("key", TIMEOUT)));
		assertThat(this.directory.resolve("c/member/set-aside")).isNotEmptyDirectory();

		// Without an autopilot, a removed member would end this JVM.
		long removed = server("c").status().memberId();
		await().ignoreExceptions().until(() -> remove(removed).contains("member not found"));
		await().ignoreExceptions().until(() -> server("c").status().memberId() != removed);

		server("b").close();
		Files.move(this.directory.resolve("b"), this.directory.resolve("unlisted"));
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> start("unlisted"))
			.satisfies((failure) -> assertThat(failure.value()).contains("which has data in"));
	}

	@Test
	void replicaThatStartsBeforeAClusterOfALaterReleaseIsRefused() throws Exception {
		this.ports.put("a", Ports.reserve());
		start("client");
		FlagValues flags = flags("a");
		try (KvServer later = NextRelease.open(ServerOptions.of(flags, EtcdDirectories.of(flags), null))) {
			later.listen();
			await().until(() -> server("client").health().reason().contains("too old"));

			assertThatExceptionOfType(FatalException.class).isThrownBy(() -> awaitReady("client"))
				.satisfies((failure) -> assertThat(failure.value()).contains("too old"));
		}
	}

	private void start(String name) throws Exception {
		ServerProcess process = new ServerProcess(flags(name), Map.of());
		this.replicas.put(name, new Running(process, process.start()));
	}

	private FlagValues flags(String name) throws Exception {
		FlagValues flags = MemberFlags.of(this.directory, name, this.ports.getOrDefault(name, Ports.reserve()));
		flags.set(EtcdFlag.AUTOPILOT, "true");
		flags.set(EtcdFlag.CLUSTER_SIZE, Integer.toString(this.ports.size()));
		flags.set(EtcdFlag.INITIAL_CLUSTER,
				this.ports.entrySet()
					.stream()
					.map((each) -> each.getKey() + "=http://127.0.0.1:" + each.getValue())
					.collect(Collectors.joining(",")));
		return flags;
	}

	private String remove(long id) throws IOException, InterruptedException {
		URI uri = URI.create("http://127.0.0.1:" + server("a").port() + "/v3/cluster/member/remove");
		HttpRequest request = HttpRequest.newBuilder(uri)
			.POST(BodyPublishers.ofString("{\"ID\":\"" + Long.toUnsignedString(id) + "\"}"))
			.build();
		return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
	}

	private KvServer server(String name) {
		return requireNonNull(this.replicas.get(name)).server();
	}

	private Role awaitReady(String name) throws FatalException {
		requireNonNull(this.replicas.get(name)).process().awaitReady(server(name));
		return requireNonNull(server(name).cluster()).role();
	}

	private record Running(ServerProcess process, KvServer server) {
	}

}
