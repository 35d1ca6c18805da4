package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.PortAddresses;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The addresses that kubeadm configures for etcd: one for clients with certificates, and
 * one for metrics without TLS.
 */
@Tag("real-etcd")
class AddressCasesTests {

	@Test
	void tlsBelongsToAnAddressAsInEtcd(@TempDir Path directory) throws IOException, FlagException {
		TlsFiles files = new TlsFiles(directory);
		int metrics = Ports.reserve();
		try (EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference(), "--client-cert-auth",
				"--cert-file=" + files.server().certificate(), "--key-file=" + files.server().key(),
				"--trusted-ca-file=" + files.authority(), "--listen-metrics-urls=http://127.0.0.1:" + metrics);
				KvServer ours = start(files)) {
			List<String> expected = ask(files, etcd.port(), metrics);
			assertThat(ask(files, ours.port(), ours.metricsAddresses().get(0).getPort())).isEqualTo(expected)
				.containsExactly("200", "refused", "refused", "200", "200", "404", "refused");
		}
	}

	private static KvServer start(TlsFiles files) throws FlagException {
		PemFiles pem = new PemFiles(files.server().certificate(), files.server().key(), files.authority());
		List<PortAddress> addresses = new ArrayList<>(
				PortAddresses.of(List.of(EtcdUrl.parse("https://127.0.0.1:0")), Serves.ALL));
		addresses.addAll(PortAddresses.of(List.of(EtcdUrl.parse("http://127.0.0.1:0")), Serves.METRICS));
		KvServer server = KvServer.open(KvServerOptions.builder()
			.port(PortOptions.builder()
				.listenAddresses(addresses)
				.tls(TlsOptions.builder(pem).clientAuth(ClientAuthentication.REQUIRE).build())
				.build())
			.build());
		server.listen();
		return server;
	}

	private static List<String> ask(TlsFiles files, int clients, int metrics) {
		List<String> trust = List.of("--cacert", files.authority().toString());
		List<String> known = new ArrayList<>(trust);
		known.addAll(files.client("alice").curl());
		return List.of(status("https", clients, "/version", known), status("https", clients, "/version", trust),
				status("http", clients, "/version", List.of()), status("http", metrics, "/metrics", List.of()),
				status("http", metrics, "/health", List.of()), status("http", metrics, "/version", List.of()),
				status("https", metrics, "/health", known));
	}

	/**
	 * Returns the status. A request without TLS to a TLS port receives the status 400.
	 */
	private static String status(String scheme, int port, String path, List<String> options) {
		List<String> command = new ArrayList<>(List.of("curl", "--silent", "--http1.1", "--max-time", "20", "--output",
				"/dev/null", "--write-out", "%{http_code}"));
		command.addAll(options);
		command.add(scheme + "://127.0.0.1:" + port + path);
		String status = CommandLine.run(command, "").output().strip();
		return (status.equals("000") || status.equals("400")) ? "refused" : status;
	}

}
