package dev.kvserver.conformance.differential;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts etcd and the command with the same configuration files. Both must fail with the
 * same error, or serve as the same member from the same directory, and log that they do.
 * In the table, a semicolon stands for a line end, and a caret for a tab.
 */
@Tag("more-clients")
class ConfigurationFileTests {

	private static final String READY = "ready to serve client requests";

	private static final Pattern ERROR = Pattern.compile("\"error\":\"(\\\\.|[^\"\\\\])*\"");

	/** The id of the cluster is derived from its token. */
	private static final Pattern IDENTITY = Pattern.compile("\"(cluster_id|name)\":\"[^\"]*\"");

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final String clientUrl = "http://127.0.0.1:" + Ports.reserve();

	private final String peerUrl = "http://127.0.0.1:" + Ports.reserve();

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			true | Name: a;DATA-DIR: mine;unheard-of: 1
			true | name: b;Name: a;NAME: c
			true | name:^'a'^# first^;data-dir^: b^c^
			true | name: a;---;
			true | name: a;---;name: b
			true | name: a;data-dir: '';wal-dir: '';log-outputs: [];log-level: '';log-format: '';metrics: ''
			true | name: a;cors: '';host-whitelist: '';auth-token: '';feature-gates: '';listen-metrics-urls: ''
			true | name: a;initial-cluster-state: '';initial-cluster-token: '';auto-compaction-retention: ''
			true | name: a;cipher-suites: [];tls-min-version: TLS1.3;discovery-config: {client: {endpoints: []}}
			true | name: a;snapshot-count: 0;self-signed-cert-validity: 0;max-concurrent-streams: 0;max-learners: 0
			true | name: a;grpc-keepalive-min-time: 0;grpc-keepalive-interval: 0;grpc-keepalive-timeout: 0
			true | name: a;data-dir:;log-outputs: ~;client-transport-security:;  cert-file:
			true | name: 12:30:45;initial-cluster-token: 2026-03-04;data-dir: 12e4567
			true | name: a;strict-reconfig-check: n;max-txn-ops: 0o17;quota-backend-bytes: 8e9
			false | initial-cluster-token: 12345
			false | initial-cluster-token: 0189
			false | name: y
			false | log-outputs: ''
			false | auto-compaction-mode: ''
			false | Client-Transport-Security: {Client-Cert-Auth: 'true'}
			false | discovery-config: {client: {secure: {cacert: 1}}}
			false | socket-options:;^reuse-port: true
			""")
	void fileHasTheSameEffect(boolean serves, String row, @TempDir Path directory) throws Exception {
		Path file = Files.writeString(directory.resolve("etcd.yml"), """
				listen-client-urls: %1$s
				advertise-client-urls: %1$s
				listen-peer-urls: %2$s
				initial-advertise-peer-urls: %2$s
				unsafe-no-fsync: true
				%3$s
				""".formatted(this.clientUrl, this.peerUrl, row.replace(';', '\n').replace('^', '\t')));
		String flag = "--config-file=" + file;
		List<String> expected = outcome(List.of(EtcdBinary.reference().path().toString(), flag),
				directory.resolve("etcd"));
		assertThat(expected.contains(READY)).as("%s", expected).isEqualTo(serves);
		assertThat(outcome(CommandProcess.command(List.of(flag)), directory.resolve("ours"))).isEqualTo(expected);
	}

	private List<String> outcome(List<String> command, Path directory) throws IOException, InterruptedException {
		ChildProcess.Builder builder = ChildProcess.of(command).directory(Files.createDirectory(directory));
		try (ChildProcess server = builder.logTo(Path.of(directory + ".log")).start()) {
			if (!server.awaitOutput(READY).contains(READY)) {
				String exit = "exit " + server.awaitExit();
				return Stream.concat(Stream.of(exit), find(ERROR, server.output())).toList();
			}
			HttpRequest request = HttpRequest.newBuilder(URI.create(this.clientUrl + "/v3/cluster/member/list"))
				.POST(HttpRequest.BodyPublishers.ofString("{\"linearizable\":true}"))
				.build();
			String members = this.http.send(request, HttpResponse.BodyHandlers.ofString()).body();
			assertThat(members).contains("cluster_id");
			try (Stream<Path> files = Files.list(directory)) {
				String created = files.map(directory::relativize).sorted().toList().toString();
				return Stream.concat(Stream.of(READY, created), find(IDENTITY, members)).toList();
			}
		}
	}

	private static Stream<String> find(Pattern pattern, String text) {
		return pattern.matcher(text).results().map(MatchResult::group);
	}

}
