package dev.kvserver.spring.boot.internal.coordination;

import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** The beans for counters and semaphores. */
class PrimitiveBeansTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=standalone");

	@Test
	void beansHaveTheirPrefixesAndReleaseEverythingWhenTheContextStops() {
		this.runner.run((context) -> {
			context.getBean(KvCounters.class).counter("visits").incrementAndGet();
			KvOwnership permit = context.getBean(KvLocks.class).semaphore("exports", 2).acquire();
			assertThat(context.getBean(KvClient.class).getAll("")).map(KvEntry::keyText)
				.map((key) -> key.replaceAll("(/[0-9a-f-]+)+$", ""))
				.containsExactly("counters/visits", "counters/visits/cell-63.counter", "locks/exports");
			context.stop();
			assertThat(permit.isHeld()).isFalse();
		});
	}

}
