package dev.kvserver.conformance.protocol;

import dev.kvserver.server.KvServer;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * gRPC's interoperability tests with the client of grpc-go, except for those with
 * Google's credentials, which etcd does not support either.
 */
@Tag("real-etcd")
class GrpcInteropTests {

	/** Selects the load balancing policy that receives load reports. */
	private static final String LOAD_REPORTS = "--service_config_json={\"loadBalancingConfig\":"
			+ "[{\"test_backend_metrics_load_balancer\":{}}]}";

	@SuppressWarnings("NullAway.Init") // opened before all
	private static KvServer server;

	@BeforeAll
	static void open() {
		server = ProtocolServer.open(false, 0);
	}

	@AfterAll
	static void close() {
		server.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "empty_unary", "large_unary", "client_streaming", "server_streaming", "ping_pong",
			"empty_stream", "timeout_on_sleeping_server", "cancel_after_begin", "cancel_after_first_response",
			"status_code_and_message", "special_status_message", "custom_metadata", "unimplemented_method",
			"unimplemented_service", "pick_first_unary", "rpc_soak", "channel_soak", "orca_per_rpc", "orca_oob" })
	void passes(String testCase) {
		ChildProcess.Result result = ProtocolTools.run("client", "--server_host=127.0.0.1",
				"--server_port=" + server.port(), "--test_case=" + testCase, "--soak_iterations=100",
				testCase.startsWith("orca") ? LOAD_REPORTS : "--service_config_json={}",
				"--soak_overall_timeout_seconds=120", "--soak_per_iteration_max_acceptable_latency_ms=120000");
		assertThat(result.exit()).as(result.errors()).isZero();
	}

}
