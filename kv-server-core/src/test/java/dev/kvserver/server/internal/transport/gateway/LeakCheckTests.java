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
import dev.kvserver.testing.LeakCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The check that ends the tests of the port must be able to fail. */
@Tag("integration")
class LeakCheckTests {

	@Test
	void theObjectsAndPermitsOfAnOpenCallAreNamed() throws IOException {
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

	@Test
	void bytesThatStayCountedAreNamed() {
		MemoryBudget budget = new MemoryBudget(1L << 50);
		ClientMemoryLimiter.Loop loop = new ClientMemoryLimiter(1 << 10, 0, () -> false).newLoop(Runnable::run,
				() -> true);
		LeakCheck check = LeakCheck.ofThisJvm();
		// The last digits can change, since budgets of earlier tests may be collected.
		budget.take(123_500_000_000_000L);
		MemoryAccount connection = requireNonNull(loop.connect("host", () -> {
		}));
		connection.close();
		// A stream that is not opened does not notice that its connection is closed.
		connection.newStream(1, () -> {
		}).keep(456);
		try {
			assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> check.assertNothingIsLeft(Duration.ZERO))
				.withMessageMatching("(?s).*bytes in budgets: 123\\d{12}\\b.*")
				.withMessageContaining("counted without a connection: 456");
		}
		finally {
			Reference.reachabilityFence(List.of(budget, loop));
		}
	}

}
