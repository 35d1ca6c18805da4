package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.DnsMembers;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.SavedFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Members that find each other by DNS or in a discovery service. */
@Tag("integration")
class DiscoveryTests {

	@TempDir
	private Path directory;

	@Test
	void membersOfADomainFormACluster() throws IOException, FlagException, FatalException, InterruptedException {
		List<Integer> ports = List.of(Ports.reserve(), Ports.reserve(), Ports.reserve());
		List<KvServer> servers = new ArrayList<>();
		try (DnsServer dns = new DnsServer(Map.of("_etcd-server-blue._tcp.example.test",
				ports.stream().map((port) -> "localhost:" + port).toList()))) {
			dns.use();
			for (int port : ports) {
				servers.add(new ServerProcess(flagsWithDns("m" + port, port), Map.of()).start());
			}
			new ServerProcess(flagsWithDns("m" + ports.get(2), ports.get(2)), Map.of()).awaitReady(servers.get(2));
			for (KvServer server : servers) {
				assertThat(server.status().members()).hasSize(3);
			}
			assertThat(servers.get(2).status().members()).extracting(Member::getName).contains("m" + ports.get(2));
		}
		finally {
			servers.forEach(KvServer::close);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void memberThatIsRestartedBeforeTheOthersStartDoesNotContinueAlone(boolean killed) throws Exception {
		int port = Ports.reserve();
		try (DnsServer dns = new DnsServer(
				Map.of("_etcd-server-blue._tcp.example.test", List.of("localhost:" + port, "localhost:1")))) {
			dns.use();
			new ServerProcess(flagsWithDns("m1", port), Map.of()).start().close();
			if (killed) {
				deleteLog("m1");
			}
			try (KvServer restarted = new ServerProcess(flagsWithDns("m1", port), Map.of()).start()) {
				assertThat(restarted.status().members()).hasSize(2);
			}
		}
	}

	@Test
	void membersOfADiscoveryServiceFormACluster() throws Exception {
		List<KvServer> servers = new ArrayList<>();
		ExecutorService starts = Executors.newFixedThreadPool(2);
		try (KvServer service = service()) {
			setSize(service, "2");
			List<Callable<KvServer>> members = List.of(() -> join("a", service), () -> join("b", service));
			for (Future<KvServer> server : starts.invokeAll(members)) {
				servers.add(server.get());
			}
			assertThat(servers).allSatisfy((server) -> assertThat(server.status().members()).hasSize(2));
			assertThatExceptionOfType(FlagException.class)
				.isThrownBy(() -> DiscoveryService.join(flagsWithService("c", service)))
				.withMessage("failed to join discovery cluster (discovery: cluster is full)");
		}
		finally {
			starts.shutdown();
			servers.forEach(KvServer::close);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "HTTP", "HTTPS" })
	void schemeOfTheDiscoveryServiceMayHaveCapitals(String scheme) throws Exception {
		try (KvServer service = service(scheme)) {
			FlagValues flags = flagsWithService("a", service);
			flags.set(EtcdFlag.DISCOVERY_ENDPOINTS, scheme + "://127.0.0.1:" + service.port());
			flags.set(EtcdFlag.DISCOVERY_CACERT, "");
			flags.set(EtcdFlag.DISCOVERY_INSECURE_SKIP_TLS_VERIFY, "true");
			assertThatExceptionOfType(FlagException.class).isThrownBy(() -> DiscoveryService.join(flags))
				.withMessageContaining("size key not found");
		}
	}

	@Test
	void authoritiesDoNotDependOnLineEndsMarkOrSpacing() throws Exception {
		try (KvServer service = service()) {
			setSize(service, "1");
			FlagValues flags = flagsWithService("a", service);
			String pem = Files.readString(Path.of(flags.text(EtcdFlag.DISCOVERY_CACERT)));
			Path file = this.directory.resolve("saved.pem");
			flags.set(EtcdFlag.DISCOVERY_CACERT, file.toString());
			for (String text : SavedFiles.variants(pem.replace("-\n", "-" + SavedFiles.SPACING + "\n"))) {
				Files.writeString(file, text);
				assertThat(DiscoveryService.join(flags)).startsWith("a=http://127.0.0.1:");
			}
			Files.writeString(file, pem, StandardCharsets.UTF_16LE);
			assertThatExceptionOfType(FlagException.class).isThrownBy(() -> DiscoveryService.join(flags))
				.withMessageContainingAll("saved.pem", "not UTF-8");
		}
	}

	@Test
	void discoveryServiceNeedsTheSizeOfTheCluster() throws Exception {
		try (KvServer service = service()) {
			FlagValues flags = flagsWithService("a", service);
			flags.set(EtcdFlag.DISCOVERY_CACERT, "");
			flags.set(EtcdFlag.DISCOVERY_INSECURE_SKIP_TLS_VERIFY, "true");
			assertThatExceptionOfType(FlagException.class).isThrownBy(() -> DiscoveryService.join(flags))
				.withMessage("failed to join discovery cluster (discovery: size key not found)");
			setSize(service, "0");
			assertThatExceptionOfType(FlagException.class).isThrownBy(() -> DiscoveryService.join(flags))
				.withMessage("failed to join discovery cluster (discovery: size key is bad)");
			setSize(service, "1");
			assertThat(DiscoveryService.join(flags)).startsWith("a=http://127.0.0.1:");
		}
	}

	@Test
	void discoveryTokenReplacesTheTokenOfTheCluster() throws Exception {
		try (KvServer service = service()) {
			setSize(service, "1");
			FlagValues flags = flagsWithService("a", service);
			flags.set(EtcdFlag.INITIAL_CLUSTER_TOKEN, "green");
			ClusterFlags.discover(flags);
			assertThat(ServerOptions.of(flags, EtcdDirectories.of(flags), null).cluster().token()).isEqualTo("blue");
		}
	}

	/** As if the first start had ended before the member had a log. */
	private void deleteLog(String name) throws IOException {
		Path member = this.directory.resolve(name).resolve("member");
		Files.delete(member.resolve("progress"));
		Files.delete(member.resolve("db").resolve("progress"));
		String meta = Files.readString(member.resolve("meta"))
			.replace("raft true", "raft false")
			.replaceAll("crc32c.*\n", "");
		CRC32C checksum = new CRC32C();
		checksum.update(meta.getBytes(StandardCharsets.US_ASCII));
		Files.writeString(member.resolve("meta"), meta + "crc32c %08x\n".formatted(checksum.getValue()));
		Path log = member.resolve("log").resolve("raft");
		try (Stream<Path> files = Files.walk(log)) {
			for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
				if (!file.equals(log)) {
					Files.delete(file);
				}
			}
		}
	}

	private KvServer service() throws IOException, FlagException, FatalException {
		return service("https");
	}

	private KvServer service(String scheme) throws IOException, FlagException, FatalException {
		FlagValues flags = MemberFlags.of(this.directory, "service", Ports.reserve());
		flags.set(EtcdFlag.LISTEN_CLIENT_URLS, scheme + "://127.0.0.1:0");
		flags.set(EtcdFlag.AUTO_TLS, "true");
		return new ServerProcess(flags, Map.of()).start();
	}

	private static void setSize(KvServer service, String size) {
		service.store().put("/_etcd/registry/blue/_config/size", ByteString.copyFromUtf8(size), Duration.ofSeconds(30));
	}

	private KvServer join(String name, KvServer service) throws IOException, FlagException, FatalException {
		return new ServerProcess(flagsWithService(name, service), Map.of()).start();
	}

	private FlagValues flagsWithService(String name, KvServer service) throws IOException, FlagException {
		FlagValues flags = MemberFlags.of(this.directory, name, Ports.reserve());
		flags.set(EtcdFlag.DISCOVERY_TOKEN, "blue");
		flags.set(EtcdFlag.DISCOVERY_ENDPOINTS, "127.0.0.1:" + service.port());
		flags.set(EtcdFlag.DISCOVERY_CACERT,
				this.directory.resolve("service").resolve("fixtures").resolve("client").resolve("cert.pem").toString());
		return flags;
	}

	private FlagValues flagsWithDns(String name, int peerPort) throws FlagException {
		FlagValues flags = MemberFlags.of(this.directory, name, peerPort);
		flags.set(EtcdFlag.DISCOVERY_SRV, "example.test");
		flags.set(EtcdFlag.DISCOVERY_SRV_NAME, "blue");
		return flags;
	}

	@Test
	void recordsWithAndWithoutTlsAreCombined() throws IOException {
		try (DnsServer dns = new DnsServer(Map.of("_etcd-server-ssl._tcp.example.test",
				List.of("localhost:1", "a:2380"), "_etcd-server._tcp.example.test", List.of("b:2380")))) {
			dns.use();
			assertThat(DnsMembers.find("example.test", "", "me", List.of("https://127.0.0.1:1"))).isEqualTo(
					Map.of("me", List.of("https://localhost:1"), "0", List.of("https://a:2380", "http://b:2380")));
		}
	}

	@Test
	void reasonIsReportedWithTheMessageOfEtcd() throws IOException {
		try (DnsServer dns = new DnsServer(Map.of("_etcd-server._tcp.example.test", List.of("a:2380")))) {
			dns.use();
			assertThatIllegalArgumentException()
				.isThrownBy(() -> DnsMembers.find("example.test", "", "me", List.of("http://127.0.0.1:1")))
				.withMessage("error setting up initial cluster: cannot find local etcd member \"me\" in SRV records");
			assertThatIllegalArgumentException()
				.isThrownBy(() -> DnsMembers.find("other.test", "", "me", List.of("http://127.0.0.1:1")))
				.withMessage("error setting up initial cluster: error querying DNS SRV records for _etcd-server-ssl "
						+ "lookup _etcd-server-ssl._tcp.other.test: no such host\nerror querying DNS SRV records for "
						+ "_etcd-server lookup _etcd-server._tcp.other.test: no such host");
		}
	}

}
