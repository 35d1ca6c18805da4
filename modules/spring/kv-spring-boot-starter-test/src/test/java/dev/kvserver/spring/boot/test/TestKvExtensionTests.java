package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.ClockType;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Reset;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class TestKvExtensionTests {

	private static final ByteString VALUE = ByteString.copyFromUtf8("1");

	@Nested
	@ExtendWith(TestKvExtension.class)
	@KvData("flags.json")
	class OfAClass {

		@Test
		void parametersBelongToTheSameServer(TestKv kv, KvStore store, KvServer server) {
			String endpoint = kv.endpoint();
			store.put("a", ByteString.copyFromUtf8("1"), Duration.ofSeconds(10));
			assertThat(kv).key("a").hasValue("1");
			assertThat(endpoint).endsWith(":" + server.port());
			try (Etcd etcd = new Etcd(endpoint)) {
				etcd.kv().put(Etcd.put("a", "2"));
			}
			assertThat(kv).key("a").hasValue("2");
		}

		@Test
		void leaseOfTheClientIsRenewedWhenTheClockIsAdvanced(TestKv kv, KvClient client) {
			try (KvLease lease = client.lease(Duration.ofSeconds(9), (lost) -> {
			})) {
				client.put("session", VALUE, lease);
				for (int i = 0; i < 20; i++) {
					kv.advance(Duration.ofSeconds(2));
				}
				assertThat(kv).key("session").hasLease(lease.id());
			}
		}

		@Test
		void leaseOfTheClientIsLostWhenTheClockIsAdvancedTooFar(TestKv kv, KvClient client) throws Exception {
			CompletableFuture<KvLease> lost = new CompletableFuture<>();
			KvLease lease = client.lease(Duration.ofSeconds(9), lost::complete);
			kv.advance(Duration.ofSeconds(20));
			assertThat(lost.get(30, TimeUnit.SECONDS)).isSameAs(lease);
		}

		@Test
		void dataOfTheClassIsLoaded(TestKv kv) {
			assertThat(kv)
				.contains(Map.of("flags/dark-mode", "on", "flags/beta", "{\"percent\":20}", "flags/limit", "7"));
		}

		@Test
		@KvData("classpath:more.json")
		void dataOfTheMethodIsLoadedAfterThatOfTheClass(TestKv kv) {
			assertThat(kv).key("flags/dark-mode").hasValue("off").hasVersion(2).and().key("more").hasValue("");
		}

	}

	@Nested
	@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
	class Shared {

		@RegisterExtension
		static final TestKvExtension server = TestKvExtension.builder()
			.transport(Transport.IN_PROCESS)
			.reset(Reset.NEVER)
			.clock(ClockType.SYSTEM)
			.options((options) -> options.version("3.6.1"))
			.build();

		@Test
		@Order(1)
		void methodWritesSomething() {
			server.kv().put("a", "1");
		}

		@Test
		@Order(2)
		void nextMethodSeesIt() {
			assertThat(server.kv()).key("a").hasValue("1");
		}

		@Test
		void portAndVirtualClockAreNotAvailable() {
			assertThatIllegalStateException().isThrownBy(server::endpoint);
			assertThatIllegalStateException().isThrownBy(() -> server.kv().advance(Duration.ofSeconds(1)));
		}

	}

	@Nested
	@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
	class Own {

		@RegisterExtension
		final TestKvExtension server = TestKvExtension.builder().reset(Reset.NEVER).build();

		@Test
		@Order(1)
		void methodWritesSomething() {
			assertThat(this.server.kv().put("a", "1")).isEqualTo(2);
		}

		@Test
		@Order(2)
		void nextMethodHasANewServer() {
			assertThat(this.server.kv()).isEmpty().hasRevision(1);
		}

	}

}
