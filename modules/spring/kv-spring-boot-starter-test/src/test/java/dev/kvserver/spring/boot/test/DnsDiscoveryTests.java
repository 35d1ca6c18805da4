package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Instances of an application that find each other by DNS SRV records. */
@Tag("integration")
class DnsDiscoveryTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final ByteString VALUE = ByteString.copyFromUtf8("value");

	@Test
	void instancesOfADomainFormACluster(@TempDir Path directory) throws IOException {
		int first = Ports.reserve();
		int second = Ports.reserve();
		try (SrvRecords records = new SrvRecords("_etcd-server-blue._tcp.example.test", List.of(first, second))) {
			records.use();
			instance("a", first, directory).run((a) -> instance("b", second, directory).run((b) -> {
				a.getBean(KvStore.class).put("key", VALUE, TIMEOUT);
				assertThat(b.getBean(KvStore.class).get("key", TIMEOUT)).isEqualTo(VALUE);
				assertThat(b.getBean(KvServer.class).status().members()).flatMap((member) -> member.getPeerURLsList())
					.containsExactlyInAnyOrder("http://localhost:" + first, "http://localhost:" + second);
			}));
		}
	}

	private static ApplicationContextRunner instance(String name, int port, Path directory) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class))
			.withPropertyValues("kv.cluster.discovery-srv=example.test", "kv.cluster.discovery-srv-name=blue",
					"kv.server.name=" + name, "kv.cluster.peer-urls=http://localhost:" + port,
					"kv.cluster.election-timeout=500ms", "kv.server.store.data-dir=" + directory.resolve(name));
	}

}
