package dev.kvserver.spring.boot.test;

import java.util.HashSet;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Contexts with a test server are cached, paused and closed like any other.
 */
@SpringBootTest(classes = ContextCacheTests.Application.class)
@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
@KvData("flags.json")
@Execution(ExecutionMode.SAME_THREAD)
class ContextCacheTests {

	private static final Set<KvServer> servers = new HashSet<>();

	@Autowired
	private TestKv kv;

	@Autowired
	private KvServer server;

	@Test
	void contextsWithTheSameSettingsShareAServer() throws Exception {
		assertThat(context(Alike.class).getBean(KvServer.class)).isSameAs(this.server);
		assertThat(context(Other.class).getBean(KvServer.class)).isNotSameAs(this.server);
	}

	@Test
	void serverRunsWhileItsContextIsPaused() throws Exception {
		TestContextManager test = new TestContextManager(Paused.class);
		ConfigurableApplicationContext paused = (ConfigurableApplicationContext) test.getTestContext()
			.getApplicationContext();
		TestKv there = paused.getBean(TestKv.class);
		try (Etcd etcd = new Etcd(there.endpoint())) {
			etcd.kv().put(Etcd.put("a", "1"));
			test.afterTestClass();
			context(Other.class);
			assertThat(paused.isRunning()).isFalse();
			etcd.kv().put(Etcd.put("b", "2"));
			assertThat(context(Paused.class)).isSameAs(paused).returns(true, ConfigurableApplicationContext::isRunning);
			RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")).build();
			assertThat(etcd.kv().range(request).getCount()).isOne();
			assertThat(there).key("a").hasValue("1");
		}
	}

	private static ConfigurableApplicationContext context(Class<?> type) throws Exception {
		return (ConfigurableApplicationContext) new TestContextManager(type).getTestContext().getApplicationContext();
	}

	@Nested
	class Inside {

		@Autowired
		private TestKv same;

		@RepeatedTest(2)
		void serverAndDataAreThoseOfTheEnclosingClass() {
			assertThat(this.same).isSameAs(ContextCacheTests.this.kv);
			assertThat(this.same.delete("flags/dark-mode")).isTrue();
		}

	}

	@Nested
	@DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
	class WithDirtiesContext {

		@RepeatedTest(2)
		void eachMethodHasItsOwnServer(@Autowired KvServer fresh, @Autowired TestKv fixtures) {
			assertThat(servers.add(fresh)).isTrue();
			assertThat(fixtures).key("flags/dark-mode").hasVersion(1);
		}

	}

	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
	static class Alike {

	}

	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv
	static class Other {

	}

	@SpringBootTest(classes = Application.class, properties = "paused=true")
	@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
	static class Paused {

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
