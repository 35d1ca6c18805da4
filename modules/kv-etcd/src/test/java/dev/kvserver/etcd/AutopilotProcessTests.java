package dev.kvserver.etcd;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.etcd.flags.EtcdFlag;
import dev.kvserver.etcd.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvClusterStatus.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Replicas with the same flags and a secret, in this JVM. */
@Timeout(value = 180, threadMode = ThreadMode.SEPARATE_THREAD)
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
	void replicasAreReadyWhenTheyHaveTheirRoles() throws Exception {
		Files.writeString(this.directory.resolve("secret"), "0123456789abcdef".repeat(2));
		for (String name : "a,b,c".split(",", -1)) {
			this.ports.put(name, MemberFlags.freePort());
		}
		for (String name : "a,b,c,client".split(",", -1)) {
			start(name);
		}
		assertThat(awaitReady("client")).isEqualTo(Role.CLIENT);
		this.ports.keySet().forEach((name) -> assertThat(awaitReady(name)).isEqualTo(Role.VOTER));
		await().ignoreExceptions().untilAsserted(() -> server("client").store().put("key", VALUE, TIMEOUT));

		long lost = server("c").status().memberId();
		server("c").close();
		Files.move(this.directory.resolve("c"), this.directory.resolve("unlisted"));
		start("c");
		assertThat(awaitReady("c")).isEqualTo(Role.VOTER);
		assertThat(server("c").status().memberId()).isNotEqualTo(lost);
		await().ignoreExceptions().until(() -> VALUE.equals(server("c").store().get("key", TIMEOUT)));

		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> start("unlisted"))
			.satisfies((failure) -> assertThat(failure.value()).contains("which has data in"));
	}

	private void start(String name) throws Exception {
		FlagValues flags = MemberFlags.of(this.directory, name, this.ports.getOrDefault(name, MemberFlags.freePort()));
		flags.set(EtcdFlag.AUTOPILOT, "true");
		flags.set(EtcdFlag.CLUSTER_SIZE, "3");
		flags.set(EtcdFlag.PEER_SECRET_FILE, this.directory.resolve("secret").toString());
		flags.set(EtcdFlag.INITIAL_CLUSTER,
				this.ports.entrySet()
					.stream()
					.map((each) -> each.getKey() + "=http://127.0.0.1:" + each.getValue())
					.collect(Collectors.joining(",")));
		ServerProcess process = new ServerProcess(flags, Map.of());
		this.replicas.put(name, new Running(process, process.start()));
	}

	private KvServer server(String name) {
		return requireNonNull(this.replicas.get(name)).server();
	}

	private Role awaitReady(String name) {
		requireNonNull(this.replicas.get(name)).process().awaitReady(server(name));
		return requireNonNull(server(name).cluster()).role();
	}

	private record Running(ServerProcess process, KvServer server) {
	}

}
