package dev.kvserver.server.internal.transport.gateway;

import java.io.IOException;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.LeakCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The check that ends the tests of the port must be able to fail. Each case has a JVM of
 * its own, since the servers of other tests can leave the heap between two dumps.
 */
@Tag("more-integration")
class LeakCheckTests {

	@Test
	void theObjectsAndPermitsOfAnOpenCallAreNamed() {
		run(OpenCall.class);
	}

	@Test
	void bytesThatStayCountedAreNamed() {
		run(CountedBytes.class);
	}

	private static void run(Class<?> program) {
		ChildProcess.java(program, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC").run().expect(0);
	}

	static final class OpenCall {

		static void main() throws IOException {
			try (KvServer server = KvServer.open(KvServerOptions.builder().port(Loopback.port().build()).build())) {
				server.listen();
				LeakCheck check = LeakCheck.ofThisJvm();
				try (GatewayServer.Open watch = GatewayServer.open(server.port(), "/v3/watch",
						"{\"create_request\":{\"key\":\"YQ==\"}}")) {
					assertThat(watch.next()).contains("created");
					assertThatExceptionOfType(AssertionError.class)
						.isThrownBy(() -> check.assertNothingIsLeft(Duration.ZERO))
						.withMessageContainingAll("objects of GatewayCall: 1", "GatewayStream <- ",
								"permits of GatewayJobs.streams: 1")
						.withMessageMatching("(?s).* <- [\\w$]+\\.\\w+ <- .*");
				}
				check.assertNothingIsLeft();
			}
		}

	}

	static final class CountedBytes {

		static void main() {
			MemoryBudget budget = new MemoryBudget(1 << 10);
			ClientMemoryLimiter.Loop loop = new ClientMemoryLimiter(1 << 10, 0, () -> false).newLoop(Runnable::run,
					() -> true);
			LeakCheck check = LeakCheck.ofThisJvm();
			budget.take(123);
			MemoryAccount connection = requireNonNull(loop.connect("host", () -> {
			}));
			connection.close();
			// A stream that is not opened does not notice that its connection is closed.
			connection.newStream(1, () -> {
			}).keep(456);
			try {
				assertThatExceptionOfType(AssertionError.class)
					.isThrownBy(() -> check.assertNothingIsLeft(Duration.ZERO))
					.withMessageContainingAll("bytes in budgets: 123\n", "counted without a connection: 456");
			}
			finally {
				Reference.reachabilityFence(List.of(budget, loop));
			}
		}

	}

}
