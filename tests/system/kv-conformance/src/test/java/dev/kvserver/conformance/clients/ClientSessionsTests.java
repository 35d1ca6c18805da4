package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Clients in other languages. The output of a script must be the same with a real etcd
 * and with this server.
 */
@Tag("real-etcd")
class ClientSessionsTests {

	/** The Python with the clients that {@code .ci/run} installs. */
	private static final Path PYTHON = Path.of(System.getProperty("kv.python", "target/python"), "bin", "python");

	private static final Path NODE_CLIENT = Path.of(System.getProperty("kv.node", "target/node"), "node_modules",
			"etcd3");

	/** The client aetcd for Python uses gRPC's C library. */
	@Test
	void aetcd() throws IOException {
		assertThat(session("aetcd_session.py", PYTHON)).contains("DELETE b'w/3'", "revoked None", "compacted 5");
	}

	/**
	 * OpenStack's client etcd3gw uses the JSON gateway, and expects each chunk of a watch
	 * to be a message. Debian's Python runs it, since it is a package of Debian.
	 */
	@Test
	void etcd3gw() throws IOException {
		String session = session("etcd3gw_session.py", Path.of("/usr/bin/python3"));
		assertThat(session.lines().filter((line) -> line.startsWith("event"))).hasSize(12);
	}

	/** The client etcd3 for Node. */
	@Test
	void node() throws IOException {
		assumeThat(Files.isDirectory(NODE_CLIENT)).as("the client is installed").isTrue();
		assertThat(session("node_session.js", Path.of("node"), NODE_CLIENT.toAbsolutePath().toString()))
			.contains("deleted w/3", "leader me", "role name not found");
	}

	/**
	 * Patroni's class for etcd, as its nodes use it. Patroni replaces the configured
	 * address by the URLs that the server advertises, so the server listens on all
	 * interfaces here.
	 */
	@Test
	void patroni() throws IOException {
		PortOptions everywhere = PortOptions.builder().addresses(List.of(new InetSocketAddress("0.0.0.0", 0))).build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(everywhere).build())) {
			server.listen();
			assertThat(session(server.port(), "patroni_session.py", PYTHON)).contains("advertised 1 []",
					"followed None True");
		}
	}

	private static String session(String script, Path interpreter, String... arguments) throws IOException {
		try (ServerUnderTest candidate = Candidates.start(false)) {
			return session(candidate.port(), script, interpreter, arguments);
		}
	}

	/** Runs a script with etcd and with the server at a port, and returns the output. */
	private static String session(int port, String script, Path interpreter, String... arguments) throws IOException {
		try (ServerUnderTest etcd = EtcdProcess.startFast(EtcdBinary.reference())) {
			String expected = run(etcd.port(), script, interpreter, arguments);
			assertThat(run(port, script, interpreter, arguments)).isEqualTo(expected);
			return expected;
		}
	}

	/** The interpreter reads the script from the standard input. */
	private static String run(int port, String script, Path interpreter, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(List.of(interpreter.toString(), "-", Integer.toString(port)));
		command.addAll(List.of(arguments));
		try (InputStream text = requireNonNull(ClientSessionsTests.class.getResourceAsStream("/clients/" + script))) {
			ChildProcess.Result result = CommandLine.run(command, new String(text.readAllBytes(), UTF_8));
			assertThat(result.errors()).isEmpty();
			assertThat(result.exit()).isZero();
			return result.output();
		}
	}

}
