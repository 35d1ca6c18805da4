package dev.kvserver.spring.cache;

import java.time.Duration;

import dev.kvserver.api.KvException;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.test.KvTestCluster;
import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("integration")
class CachePartitionTests {

	@Test
	void memberThatIsCutOffDoesNotUseItsCopyBeyondTheBound() {
		try (KvTestCluster cluster = KvTestCluster.start(3); Instances instances = new Instances(false)) {
			// A leader is the last to notice that it is cut off.
			int member = cluster.leader();
			Instance cut = instances.start(cluster.server(member).store(), Instances.SHORT_TIMEOUT, () -> {
			});
			Instance other = instances.start(cluster.server((member + 1) % 3).store(), Duration.ofSeconds(5), () -> {
			});
			cut.hold("a", "old");
			cluster.isolate(member);
			cluster.leader();
			await("an eviction").ignoreExceptionsInstanceOf(KvException.class)
				.untilAsserted(() -> other.cache().evict("a"));
			assertThat(cut.afterTheBound().get("a", () -> "new")).isEqualTo("new");
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> cut.cache().evict("b"));
			cluster.heal();
			cut.hold("a", "newer");
			assertThat(cut.cache().get("a", String.class)).isEqualTo("newer");
		}
	}

	@Test
	void copyEndsWithItsServer() {
		try (Instances instances = new Instances(false)) {
			CoherentCache cache;
			try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
				Instance instance = instances.start(server.store(), Duration.ofMinutes(1), () -> {
				});
				instance.hold("a", "old");
				cache = (CoherentCache) instance.cache();
			}
			await("an empty copy").until(() -> cache.parts().copy().size() == 0);
			assertThat(cache.get("a", () -> "new")).isEqualTo("new");
		}
	}

}
