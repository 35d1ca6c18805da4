package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.stereotype.Component;

import static dev.kvserver.spring.boot.test.KvChange.delete;
import static dev.kvserver.spring.boot.test.KvChange.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * A hundred parallel tests that use the same keys, with separate namespaces in one
 * context, or with separate servers.
 */
@Execution(ExecutionMode.CONCURRENT)
class ParallelTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@Nested
	@Execution(ExecutionMode.CONCURRENT)
	@SpringBootTest(classes = { Application.class, Counter.class })
	@AutoConfigureTestKv(namespace = Namespace.PER_TEST)
	@KvData("flags.json")
	class InOneContext {

		@Autowired
		private TestKv kv;

		@Autowired
		private Counter counter;

		@RepeatedTest(20)
		void counterOfTheTestIsIncremented(RepetitionInfo repetition) {
			int times = repetition.getCurrentRepetition();
			IntStream.rangeClosed(1, times).forEach((i) -> assertThat(this.counter.next()).isEqualTo(i));
			assertThat(this.kv).key("counter").hasValue(String.valueOf(times)).hasVersion(times);
		}

		@RepeatedTest(20)
		void changesBelongToTheTest(RepetitionInfo repetition) {
			String value = String.valueOf(repetition.getCurrentRepetition());
			this.kv.put("p/a", value);
			this.kv.delete("p/a");
			assertThat(this.kv).watch("p/").emits(put("p/a", value), delete("p/a")).emitsNothingMore();
		}

		@RepeatedTest(20)
		void faultsAndLeasesBelongToTheTest() {
			this.kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
			assertThatThrownBy(this.counter::next).isSameAs(EtcdError.NO_SPACE.exception());
			assertThat(this.counter.next()).isOne();
			this.kv.put("session", "1", this.kv.grantLease(Duration.ofSeconds(5)));
			this.kv.killSession("session");
			assertThat(this.kv).key("session").doesNotExist().and().key("flags/dark-mode").hasValue("on");
		}

	}

	@Nested
	@Execution(ExecutionMode.CONCURRENT)
	class WithSeparateServers {

		@RegisterExtension
		final TestKvExtension server = new TestKvExtension();

		@RepeatedTest(20)
		void clockBelongsToTheTest() {
			TestKv kv = this.server.kv();
			kv.put("a", "1", kv.grantLease(Duration.ofSeconds(10)));
			kv.advance(Duration.ofSeconds(9));
			assertThat(kv).key("a").hasModRevision(2);
			kv.advance(Duration.ofSeconds(2));
			assertThat(kv).watch("").emits(put("a", "1"), delete("a")).emitsNothingMore();
		}

		@RepeatedTest(20)
		void portBelongsToTheTest() {
			this.server.kv().putAll(Map.of("a", "1"));
			try (Etcd etcd = new Etcd(this.server.endpoint())) {
				RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
				assertThat(etcd.kv().range(request).getHeader().getRevision()).isEqualTo(2);
				etcd.kv().put(Etcd.put("b", "2"));
			}
			assertThat(this.server.kv()).key("b").hasModRevision(3);
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

	/** The application under test, which increments a value. */
	@Component
	static class Counter {

		private final KvStore store;

		Counter(KvStore store) {
			this.store = store;
		}

		int next() {
			ByteString value = this.store.get("counter", TIMEOUT);
			int next = (value != null) ? Integer.parseInt(value.toStringUtf8()) + 1 : 1;
			this.store.put("counter", ByteString.copyFromUtf8(String.valueOf(next)), TIMEOUT);
			return next;
		}

	}

}
