package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import dev.kvserver.server.internal.shared.flags.FlagException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Calls of the command that do not start a server. */
class EtcdCommandTests {

	@TempDir
	private Path directory;

	@Test
	void firstLineContainsTheVersion() throws IOException {
		Call call = Call.of(this.directory, "--version");
		assertThat(call.code()).isZero();
		assertThat(call.out()).matches("(?s)etcd Version: \\d+\\.\\d+\\.\\d+\n(.+\n){3}");
	}

	@Test
	void helpPrintsUsageAndFlags() throws IOException {
		Call call = Call.of(this.directory, "--help");
		assertThat(call.code()).isZero();
		assertThat(call.out()).startsWith("\nMember:\n  --name 'default'\n").contains("--unsafe-no-fsync 'false'");
		assertThat(call.out()).containsPattern("--enable-pprof 'false'\n.* No effect");
		assertThat(call.err()).startsWith("Usage:\n");
	}

	@Test
	void invalidFlagReturnsExitCode2() throws IOException {
		Call call = Call.of(this.directory, "--foo");
		assertThat(call.code()).isEqualTo(2);
		assertThat(call.out()).isEmpty();
		assertThat(call.err()).startsWith("flag provided but not defined: -foo\nUsage:\n");
		assertThat(Call.of(this.directory, "grpc-proxy", "start").code()).isEqualTo(1);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			--heartbeat-interval=0 | --heartbeat-interval must be >0 (set to 0ms)
			--election-timeout=1 | --election-timeout[1ms] should be at least as 5 times as \
			--heartbeat-interval[100ms]
			--election-timeout=50001 | --election-timeout[50001ms] is too long, and should be set less \
			than 50000ms
			--listen-client-urls=http://127.0.0.1:0 | --advertise-client-urls is required when \
			--listen-client-urls is set \
			explicitly
			--listen-peer-urls=http://example.org:1 | expected IP in URL for binding (http://example.org:1)
			--auto-compaction-mode=x | unknown auto-compaction-mode \\"x\\"
			--discovery-token=x | both --discovery-token and --discovery-endpoints must be set
			--discovery-endpoints=a:1 | both --discovery-token and --discovery-endpoints must be set
			--discovery-fallback=proxy | v2 proxy is deprecated, and --discovery-fallback can't be \
			configured as \\"proxy\\"
			--compact-hash-check-time=0s | --compact-hash-check-time must be >0 (set to 0s)
			--tls-min-version=x | unexpected TLS version \\"x\\" (must be one of: TLS1.2, TLS1.3)
			--feature-gates=LeaseCheckpointPersist=true | enabling feature gate LeaseCheckpointPersist \
			requires enabling \
			feature gate LeaseCheckpoint
			""")
	void invalidFlagsAreRejectedWithTheMessagesOfEtcd(String argument, String error) throws IOException {
		Call call = Call.of(this.directory, argument);
		assertThat(call.code()).isEqualTo(1);
		assertThat(call.log()).anyMatch((line) -> line.startsWith("{\"level\":\"warn\"")
				&& line.endsWith("\"msg\":\"failed to verify flags\",\"error\":\"" + error + "\"}"));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			--auth-token=x | auth: invalid auth options
			--auto-compaction-retention=x | error parsing CompactionRetention: time: invalid duration \\"x\\"
			--initial-cluster=a=http://a:1 | couldn't find local name \\"default\\" in the initial cluster \
			configuration
			--initial-cluster=default=http://localhost:2381 | --initial-cluster has \
			default=http://localhost:2381 but missing \
			from --initial-advertise-peer-urls=http://localhost:2380 (resolved urls: \
			\\"http://localhost:2380\\" != \
			\\"http://localhost:2381\\")
			--initial-cluster=default=http://localhost:2380,a=http://localhost:2380 | initial cluster \
			a=http://localhost:2380,default=http://localhost:2380 has duplicate url
			--cipher-suites=x | unexpected TLS cipher suite \\"x\\"
			""")
	void lastLineContainsTheReasonOfAFailedStart(String argument, String error) throws IOException {
		Call call = Call.of(this.directory, "--data-dir=" + this.directory.resolve("data"), argument);
		assertThat(call.code()).isEqualTo(1);
		assertThat(call.log().get(call.log().size() - 1)).startsWith("{\"level\":\"fatal\"");
		assertThat(call.end()).isEqualTo("\"discovery failed\",\"error\":\"" + error + "\"}");
	}

	@Test
	void aSelfSignedCertificateNeedsAValidity() throws IOException {
		Call call = Call.of(this.directory, "--data-dir=" + this.directory.resolve("data"), "--auto-tls",
				"--listen-client-urls=https://127.0.0.1:0", "--advertise-client-urls=https://127.0.0.1:0",
				"--self-signed-cert-validity=0");
		assertThat(call.code()).isEqualTo(1);
		assertThat(call.end()).endsWith("\"error\":\"selfSignedCertValidity is invalid,it should be greater than 0\"}");
	}

	@Test
	void variablesSetFlagsButMustNotConflictWithThem() throws IOException {
		Map<String, String> variables = Map.of("ETCD_HEARTBEAT_INTERVAL", "0", "ETCD_UNHEARD_OF", "1", "ETCD_NAME", "");
		assertThat(Call.of(this.directory, variables).end()).contains("--heartbeat-interval must be >0");
		Call both = Call.of(this.directory, variables, "--heartbeat-interval=100");
		assertThat(both.code()).isEqualTo(1);
		assertThat(Call.of(this.directory, Map.of("ETCD_MAX_TXN_OPS", "x")).code()).isEqualTo(1);
	}

	@Test
	void fileReplacesFlagsAndVariables() throws IOException {
		Path file = this.directory.resolve("etcd.yml");
		Files.writeString(file, "log-outputs: ['" + this.directory.resolve("call.log") + "']\nname: m1\n"
				+ "election-timeout: 1\n# a comment\nunheard-of: 1\nmax-snapshots: 4\n");
		Call call = Call.of(this.directory, Map.of("ETCD_HEARTBEAT_INTERVAL", "0"), "--config-file=" + file,
				"--election-timeout=2");
		assertThat(call.code()).isEqualTo(1);
		assertThat(call.end()).contains("--election-timeout[1ms] should be at least");
		assertThat(call.log()).anyMatch((line) -> line.contains("--max-snapshots is deprecated in 3.6"));
		assertThat(Call.of(this.directory, "--config-file=" + file + "x").code()).isEqualTo(1);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			name: [a | line 1: did not find expected ',' or ']'
			name: {a | line 1: did not find expected ',' or '}'
			name: a: b | mapping values are not allowed in this context
			a;  b: c | line 2: mapping values are not allowed in this context
			name: "a | found unexpected end of stream
			name: @a | found character that cannot start any token
			name: *x | unknown anchor 'x' referenced
			""", quoteCharacter = '~')
	void invalidYamlIsRejectedWithTheMessagesOfEtcd(String text, String error) throws IOException {
		Path file = Files.writeString(this.directory.resolve("etcd.yml"), text.replace(';', '\n'));
		assertThat(Call.of(this.directory, "--config-file=" + file).code()).isEqualTo(1);
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> FileSettings.read(file.toString()))
			.withMessage("error converting YAML to JSON: yaml: " + error);
	}

	/** The invalid interval ends the command before it starts a server. */
	@ParameterizedTest
	@CsvSource({ "ETCD_ROOT_PASSWORD, false", "ETCD_ROOT_PASSWORD, true", "ETCD_ROOT_PASSWORD_FILE, false" })
	void rootPasswordOfBitnamiWarnsThatAuthenticationIsOff(String variable, boolean configFile) throws IOException {
		Path file = Files.writeString(this.directory.resolve("etcd.yml"),
				"heartbeat-interval: 0\nlog-outputs: ['%s']".formatted(this.directory.resolve("call.log")));
		Call call = Call.of(this.directory, Map.of(variable, "hunter2"),
				configFile ? "--config-file=" + file : "--heartbeat-interval=0");
		assertThat(call.log()).noneMatch((line) -> line.contains("PASSWORD=hunter2"))
			.filteredOn((line) -> line.contains("authentication is off"))
			.singleElement()
			.asString()
			.startsWith("{\"level\":\"warn\"")
			.contains(variable, "'etcdctl auth enable'")
			.doesNotContain("hunter2");
	}

	@Test
	void unknownLogLevelCausesAPanic() throws IOException {
		Call call = Call.of(this.directory, "--log-level=x");
		assertThat(call.code()).isEqualTo(2);
		assertThat(call.err()).isEqualTo("panic: unrecognized level: \"x\"\n");
	}

}
