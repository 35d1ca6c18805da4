package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Replace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/** The client of an application that is configured for an external server. */
class AutoConfigureTestKvClientTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "kv.client.endpoints=192.0.2.1:2379", "kv.client.username=me", "kv.client.tls.bundle=none" })
	@AutoConfigureTestKv(namespace = Namespace.PER_TEST)
	class Replaced {

		private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		@Autowired
		private TestKv kv;

		@Autowired
		private KvClient client;

		@Autowired
		private KvServer server;

		@Test
		void clientUsesTheTestServerAndTheNamespaceOfTheTest() {
			this.client.put("a", "1");
			assertThat(this.kv).key("a").hasValue("1");
			assertThat(this.kv.namespace()).isNotEmpty();
			assertThat(this.server.store().get("a", TIMEOUT)).isNull();
			assertThat(this.server.store().get(this.kv.namespace() + "a", TIMEOUT)).isNotNull();
		}

		@Test
		void laterPagesAreReadInTheNamespaceOfTheTest() {
			Map<String, String> many = IntStream.range(0, 1_200)
				.boxed()
				.collect(Collectors.toMap((i) -> "many/" + i, String::valueOf));
			this.kv.putAll(many);
			assertThat(this.client.getAll("many/")).hasSize(1_200);
		}

		@Test
		void watchHasTheNamespaceOfTheTestAfterAReconnect() throws InterruptedException {
			this.client.put("p/0", "0");
			try (KvWatch watch = this.client.watch(KvWatchRequest.prefix("p/").initialValues(),
					(events) -> events.forEach(this::record))) {
				assertThat(next()).isEqualTo("p/0=0");
				TestKv.await(watch.started());
				this.client.put("p/1", "1");
				assertThat(next()).isEqualTo("p/1=1");
				this.kv.dropStreams();
				this.client.put("p/2", "2");
				assertThat(next()).isEqualTo("p/2=2");
			}
		}

		@Test
		void listenerRunsInTheNamespaceOfTheTest() throws InterruptedException {
			try (KvWatch watch = this.client.watch(KvWatchRequest.key("in"),
					(events) -> this.received.add("out at " + this.client.put("out", "1")))) {
				TestKv.await(watch.started());
				this.client.put("in", "1");
				assertThat(next()).startsWith("out at ");
				assertThat(this.kv).key("out").hasValue("1");
			}
		}

		@Test
		void leaseUsesTheClockOfTheTest() {
			KvLease lease = this.client.lease(Duration.ofSeconds(30), (lost) -> this.received.add("lost"));
			this.client.put("session", ByteString.EMPTY, lease);
			assertThat(lease.isAlive()).isTrue();
			this.kv.advance(Duration.ofSeconds(31));
			assertThat(lease.isAlive()).isFalse();
			assertThat(this.kv).key("session").doesNotExist();
		}

		private void record(KvEvent event) {
			this.received.add(event.keyText() + "=" + event.entry().text());
		}

		private String next() throws InterruptedException {
			return String.valueOf(this.received.poll(30, TimeUnit.SECONDS));
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "kv.client.endpoints=192.0.2.1:2379", "kv.server.listen.enabled=false" })
	@AutoConfigureTestKv(replace = Replace.NONE)
	class NotReplaced {

		@Test
		void clientIsWhatTheApplicationConfigures(@Autowired KvConnectionDetails details) {
			assertThat(details.getEndpoints()).containsExactly("192.0.2.1:2379");
		}

	}

	@Nested
	@SpringBootTest(classes = WithDetails.class)
	@AutoConfigureTestKv(transport = Transport.IN_PROCESS)
	class ReplacedBean {

		@Test
		void beanOfTheApplicationIsAlsoReplaced(@Autowired TestKv kv, @Autowired KvClient client) {
			client.put("a", "1");
			assertThat(kv).key("a").hasValue("1");
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class WithDetails {

		@Bean
		KvConnectionDetails details() {
			return () -> List.of("192.0.2.1:2379");
		}

	}

}
