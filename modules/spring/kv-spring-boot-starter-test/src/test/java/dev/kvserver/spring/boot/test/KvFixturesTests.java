package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.ClockType;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Replace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Reset;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The attributes of the annotation, and the reset between test methods. */
class KvFixturesTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString VALUE = ByteString.copyFromUtf8("1");

	@Nested
	@SpringBootTest(classes = Application.class, properties = "kv.server.mode=external")
	@AutoConfigureTestKv
	@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
	class Defaults {

		@Autowired
		private TestKv kv;

		@Autowired
		private KvStore store;

		@Autowired
		private KvServer server;

		@Autowired
		private Seen seen;

		@Test
		@Order(1)
		void thereIsNoPort() {
			assertThatIllegalStateException().isThrownBy(this.kv::endpoint);
			assertThatIllegalStateException().isThrownBy(this.server::port);
		}

		@Test
		@Order(2)
		void methodWritesKeysAndInjectsAFault() {
			this.store.put("p/a", VALUE, TIMEOUT);
			this.kv.put("p/b", "1", this.kv.grantLease(Duration.ofSeconds(5)));
			this.kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
			assertThat(this.kv).watch("").emits(KvChange.put("p/a", "1"), KvChange.put("p/b", "1"));
		}

		@Test
		@Order(3)
		void nextMethodStartsWithAnEmptyServer() {
			assertThat(this.kv).isEmpty().watch("").emitsNothingMore();
			assertThat(this.store.put("p/c", VALUE, TIMEOUT)).isGreaterThan(3);
			assertThat(ServerInternals.of(this.server).controls().leases()).isEmpty();
		}

		@Test
		@Order(4)
		void watchOfTheApplicationReceivesAllChanges() {
			this.kv.put("p/last", "1");
			ServerInternals.of(this.server).controls().settle(TIMEOUT);
			assertThat(this.seen.changes).containsExactly(KvChange.put("p/a", "1"), KvChange.put("p/b", "1"),
					KvChange.delete("p/a"), KvChange.delete("p/b"), KvChange.put("p/c", "1"), KvChange.delete("p/c"),
					KvChange.put("p/last", "1"));
		}

		@Test
		@Order(5)
		@KvData("flags.json")
		void dataIsLoadedBeforeTheMethod() {
			assertThat(this.kv.dump()).hasSize(3);
			assertThat(this.kv).watch("").emitsNothingMore();
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "kv.server.listen.addresses=127.0.0.1:0", "kv.server.version=3.6.1" })
	@AutoConfigureTestKv(replace = Replace.NONE, clock = ClockType.SYSTEM, reset = Reset.NEVER)
	@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
	class NothingReplaced {

		@Autowired
		private TestKv kv;

		@Autowired
		private KvServerOptions options;

		@Test
		@Order(1)
		void serverIsThatOfTheApplication() {
			assertThat(this.kv.endpoint()).startsWith("http://127.0.0.1:");
			assertThat(this.options.version()).isEqualTo("3.6.1");
			assertThat(this.options.clock()).isNotInstanceOf(VirtualClock.class);
			this.kv.put("a", "1");
		}

		@Test
		@Order(2)
		void nothingIsDeleted() {
			assertThat(this.kv).key("a").exists();
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv(reset = Reset.BEFORE_CLASS)
	@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
	class ResetBeforeTheClass {

		@Autowired
		private TestKv kv;

		@Test
		@Order(1)
		void methodWritesSomething() {
			this.kv.put("a", "1");
		}

		@Test
		@Order(2)
		void nextMethodSeesIt() {
			assertThat(this.kv).key("a").hasValue("1").and().watch("").emitsNothingMore();
		}

	}

	@Nested
	@SpringBootTest(classes = { Application.class, OwnClock.class })
	@AutoConfigureTestKv(namespace = Namespace.PER_TEST)
	class OfItsOwnNamespace {

		@Autowired
		private TestKv kv;

		@Autowired
		private KvStore store;

		@Autowired
		private KvServer server;

		@Test
		void applicationAndTestOnlySeeTheKeysOfTheTest() {
			assertThat(this.kv.namespace()).matches("test-\\d+/");
			this.server.store().put("a", VALUE, TIMEOUT);
			assertThat(this.store.get("a", TIMEOUT)).isNull();
			this.store.put("a", ByteString.copyFromUtf8("2"), TIMEOUT);
			assertThat(this.kv).key("a")
				.hasValue("2")
				.and()
				.watch("a")
				.emits(KvChange.put("a", "2"))
				.emitsNothingMore();
			assertThat(this.server.store().get(this.kv.namespace() + "a", TIMEOUT)).isNotNull();
			assertThat(this.server.store().get("a", TIMEOUT)).isEqualTo(VALUE);
		}

		@Test
		void faultsOnlyAffectTheThreadOfTheTest() throws Exception {
			this.kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
			Thread other = new Thread(() -> this.store.put("b", VALUE, TIMEOUT));
			other.start();
			other.join();
			assertThat(this.server.store().get("b", TIMEOUT)).isEqualTo(VALUE);
			assertThatThrownBy(() -> this.store.put("b", VALUE, TIMEOUT)).isSameAs(EtcdError.NO_SPACE.exception());
		}

		@Test
		void customClockIsKept(@Autowired Clock clock) {
			assertThat(clock).isNotInstanceOf(VirtualClock.class);
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		Seen seen(KvStore store) {
			Seen seen = new Seen();
			ByteString end = ByteString.copyFromUtf8("p0");
			WatchCreateRequest request = WatchCreateRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("p/"))
				.setRangeEnd(end)
				.build();
			store.watch(request, (response) -> response.getEventsList()
				.forEach((event) -> seen.changes.add(DefaultKvChange.of(event))));
			return seen;
		}

	}

	static class OwnClock {

		@Bean
		Clock clock() {
			return Clock.system();
		}

	}

	/** Changes that a bean of the application has received. */
	static class Seen {

		private final List<KvChange> changes = Collections.synchronizedList(new ArrayList<>());

	}

}
