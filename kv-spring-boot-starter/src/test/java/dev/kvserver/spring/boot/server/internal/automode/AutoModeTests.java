package dev.kvserver.spring.boot.server.internal.automode;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.RemoteServer;
import dev.kvserver.spring.boot.server.internal.options.PodDefaults;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GlobalServerInterceptor;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Several instances of one application on one machine. */
@Tag("integration")
class AutoModeTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString VALUE = ByteString.copyFromUtf8("value");

	/** Number of beans that were able to write when they were destroyed. */
	private static final AtomicInteger LAST_WRITES = new AtomicInteger();

	private static ConfigurableApplicationContext start(String address) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("kv.server.mode=auto", "kv.server.listen.addresses=" + address)
			.run();
	}

	@Test
	@SuppressWarnings("try") // the first context is closed before the second one
	void secondInstanceUsesTheServerOfTheFirstOneAndReplacesIt() throws IOException {
		String address = "127.0.0.1:" + freePort();
		LAST_WRITES.set(0);
		try (ConfigurableApplicationContext first = start(address)) {
			assertThat(first.getBean(KvStore.class)).isSameAs(first.getBean(KvServer.class).store());
			try (ConfigurableApplicationContext second = start(address);
					GrpcKvStore outside = GrpcKvStore.builder(List.of(address)).build()) {
				assertThat(second.getBeanProvider(KvServer.class).getIfAvailable()).isNull();
				second.getBean(KvStore.class).put("key", VALUE, TIMEOUT);
				assertThat(first.getBean(KvStore.class).get("key", TIMEOUT)).isEqualTo(VALUE);
				first.close();
				await().ignoreExceptions().untilAsserted(() -> {
					second.getBean(KvClient.class).put("later", "value");
					assertThat(outside.get("later", TIMEOUT)).isEqualTo(VALUE);
				});
			}
			assertThat(LAST_WRITES).hasValue(2);
		}
	}

	@Test
	@SuppressWarnings("try") // the first context is closed before the second one
	void replacingServerHasTheInterceptorsOfTheApplication() throws IOException {
		int port = freePort();
		String[] properties = { "kv.server.mode=auto", "kv.server.listen.addresses=127.0.0.1:" + port };
		try (ConfigurableApplicationContext first = start("127.0.0.1:" + port);
				ConfigurableApplicationContext second = new SpringApplicationBuilder(Guarded.class)
					.web(WebApplicationType.NONE)
					.properties(properties)
					.run()) {
			first.close();
			await().untilAsserted(() -> {
				try (GrpcClient client = new GrpcClient(port)) {
					assertThatException().isThrownBy(() -> client.put("a", "1")).withMessage("UNAUTHENTICATED");
				}
			});
		}
	}

	@Test
	void instancesShareTheSecretOfTheirUser(@TempDir Path home) throws IOException {
		String address = "127.0.0.1:" + freePort();
		try (ConfigurableApplicationContext first = start(address);
				ConfigurableApplicationContext second = start(address)) {
			TestPropertyValues.of("user.home=" + home).applyToSystemProperties(() -> {
				KvValues.of(first.getBean(KvClient.class), "", KvCodec.text()).encrypted().put("a", "1");
				assertThat(KvValues.of(second.getBean(KvClient.class), "", KvCodec.text()).encrypted().get("a"))
					.isEqualTo("1");
			});
		}
		assertThat(home.resolve(".kv-encryption-secret")).isNotEmptyFile();
	}

	@Test
	void memberOfAClusterDoesNotUseAnExistingServer(@TempDir Path volume) {
		PodDefaults machine = new PodDefaults(false, () -> true, () -> "machine", volume);
		PodDefaults pod = new PodDefaults(true, () -> true, () -> "app-0.app.default.svc.cluster.local", volume);
		try (RemoteServer server = new RemoteServer()) {
			assertThat(find(server, machine, Map.of())).isNotNull();
			assertThat(find(server, machine, Map.of("kv.cluster.members", "a=http://a:1,b=http://b:1"))).isNull();
			assertThat(find(server, machine, Map.of("kv.cluster.service", "app"))).isNull();
			assertThat(find(server, machine, Map.of("kv.cluster.discovery-srv", "example.test"))).isNull();
			assertThat(find(server, pod, Map.of())).isNull();
			assertThat(find(server, pod, Map.of("kv.cluster.service", ""))).isNotNull();
			assertThat(find(server, pod, Map.of("kv.cluster.size", "1"))).isNotNull();
		}
	}

	private static @Nullable String find(RemoteServer server, PodDefaults pod, Map<String, String> properties) {
		MapConfigurationPropertySource source = new MapConfigurationPropertySource(properties);
		source.put("kv.server.listen.addresses", "127.0.0.1:" + server.server().port());
		return AutoMode.find(new Binder(source), pod);
	}

	@Test
	void onlyOneProcessCanLockAPort() throws IOException {
		String url = "http://127.0.0.1:" + freePort();
		try (PortLockProcess one = new PortLockProcess(url); PortLockProcess other = new PortLockProcess(url)) {
			boolean first = one.wasLocked();
			assertThat(other.wasLocked()).isEqualTo(!first);
			PortLockProcess owner = first ? one : other;
			assertThat(owner.tryAcquire()).isTrue();
			owner.close();
			assertThat((first ? other : one).tryAcquire()).isTrue();
		}
	}

	@Test
	void otherProcessesCanOpenAServerAfterTheContextWasClosed() throws IOException {
		String address = "127.0.0.1:" + freePort();
		ConfigurableApplicationContext context = start(address);
		try (PortLockProcess other = new PortLockProcess("http://" + address)) {
			assertThat(other.wasLocked()).isFalse();
			context.close();
			assertThat(other.tryAcquire()).isTrue();
		}
	}

	@Test
	void otherProgramIsNotAServer() throws IOException {
		try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			assertThat(ServerProbe.isRunning("http://127.0.0.1:" + taken.getLocalPort())).isFalse();
		}
	}

	@Test
	void instancesWithSeparatePortsHaveSeparateData() {
		try (ConfigurableApplicationContext one = start("127.0.0.1:0");
				ConfigurableApplicationContext other = start("127.0.0.1:0")) {
			one.getBean(KvStore.class).put("key", VALUE, TIMEOUT);
			assertThat(other.getBean(KvStore.class).get("key", TIMEOUT)).isNull();
		}
	}

	/**
	 * Operating systems assign none of this range, so the port is free until it is used.
	 */
	private static int freePort() throws IOException {
		while (true) {
			int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
			try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
				return free.getLocalPort();
			}
			catch (BindException ex) {
				// Another program uses it.
			}
		}
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean(destroyMethod = "close")
		Writer writer(KvStore store) {
			return new Writer(store);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Guarded {

		@Bean
		@GlobalServerInterceptor
		ServerInterceptor guard() {
			return Guarded::refuse;
		}

		private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			throw Status.UNAUTHENTICATED.asRuntimeException();
		}

	}

	/** Writes to the store when it is destroyed. */
	record Writer(KvStore store) {

		public void close() {
			this.store.put("last", VALUE, TIMEOUT);
			LAST_WRITES.incrementAndGet();
		}

	}

}
