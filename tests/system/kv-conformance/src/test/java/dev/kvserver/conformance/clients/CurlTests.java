package dev.kvserver.conformance.clients;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** The responses to curl on the client port, with headers, for each version of HTTP. */
@Tag("real-etcd")
class CurlTests extends SampleAppBesideEtcd {

	@BeforeAll
	void requireTheWordsOfToday() {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 7)).as("older versions word it differently").isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "--http1.0, /version", "--http1.1, /version", "--http2, /version", "--http2-prior-knowledge, /version",
			"--http1.0, /health", "--http1.1, /health", "--http2, /health", "--http2-prior-knowledge, /health",
			"--http1.1, /health?serializable=true", "--http1.1, /health?exclude=NOSPACE", "--http1.1, /nothing",
			"-XPOST, /version", "-XPOST, /health", "--head, /version", "--head, /health", "-XOPTIONS, /version",
			"-HOrigin:http://x, /version", "-XPOST, /nothing", "--http2-prior-knowledge, /nothing", "--http1.1, /livez",
			"--http1.1, /livez?verbose", "--http1.0, /readyz?verbose", "--http1.1, /readyz/linearizable_read?verbose",
			"--http1.1, /readyz?verbose&exclude=non_learner&exclude=x", "--http1.1, /livez/nothing",
			"--http2, /readyz/", "-XPOST, /readyz", "--head, /livez", "--http1.1, /v3", "--http1.1, /v3?x=1",
			"-XPOST, /v3", "--http1.1, /debug%2Fvars", "-XPOST, /v3%2Fkv/range", "-XCONNECT, /version",
			"-XFOO, /health", "--http1.1, /v3beta" })
	void headersBodyAndStatusAreEtcds(String option, String path) {
		String left = curl(option, reference(), path);
		assertThat(curl(option, candidate(), path)).isEqualTo(left);
		assertThat(left).isNotEmpty();
	}

	private static String curl(String option, ServerUnderTest server, String path) {
		ChildProcess.Result result = CommandLine
			.run(List.of("curl", "--silent", "--show-error", "--max-time", "20", "--include", option, "--write-out",
					"\n%{http_code} HTTP/%{http_version} %{content_type}", "http://127.0.0.1:" + server.port() + path),
					"");
		return sorted(result.output().replaceAll("(3\\.7\\.)\\d+", "$1PATCH")) + "\nexit " + result.exit() + " "
				+ result.errors().replaceAll(":" + server.port(), ":PORT");
	}

	/**
	 * Sorts the headers, and the checks of health endpoints in the body. Removes the
	 * date.
	 */
	private static String sorted(String answer) {
		List<String> lines = new ArrayList<>(answer.lines().toList());
		// The body of an HTTP/2 request that is not a gRPC call has this error, too.
		lines.remove("invalid gRPC request content-type \"\"");
		int end = lines.indexOf("");
		if (end > 1) {
			lines.subList(1, end).replaceAll((line) -> line.replaceAll("(?i)^(date): .*", "$1"));
			lines.subList(1, end).sort(null);
			int checksEnd = end + 1;
			while (checksEnd < lines.size() && lines.get(checksEnd).startsWith("[")) {
				checksEnd++;
			}
			lines.subList(end + 1, checksEnd).sort(null);
		}
		return String.join("\n", lines);
	}

}
