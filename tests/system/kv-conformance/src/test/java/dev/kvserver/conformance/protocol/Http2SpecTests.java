package dev.kvserver.conformance.protocol;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs all cases of {@code h2spec} on the client port, including the strict ones. */
@Tag("real-etcd")
class Http2SpecTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void everyCasePasses(boolean tls) {
		try (KvServer server = ProtocolServer.open(tls, 100)) {
			List<String> arguments = new ArrayList<>(List.of("--strict", "--port", Integer.toString(server.port())));
			if (tls) {
				arguments.addAll(List.of("--tls", "--insecure", "--path", "/metrics"));
			}
			ChildProcess.Result result = ProtocolTools.run("h2spec", arguments.toArray(String[]::new));
			assertThat(result.output()).contains(" 0 skipped, 0 failed");
			assertThat(result.exit()).isZero();
		}
	}

}
