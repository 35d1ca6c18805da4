package dev.kvserver.spring.cloud;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.config.KvConfig;
import dev.kvserver.spring.config.KvConfigs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.endpoint.event.RefreshEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Refresh of beans when imported configuration changes. Set {@code -Dkv.refreshes} to
 * check that more of them leave nothing behind.
 */
class RefreshTests {

	private static final int REFRESHES = Integer.getInteger("kv.refreshes", 100);

	@Test
	@Tag("integration")
	void changesAreCombinedAndNotMissed(@TempDir Path directory) throws Exception {
		try (ConfigurableApplicationContext context = CloudApplication.run("spring.config.import=kv:",
				"kv.server.store.data-dir=" + directory, "kv.config.settle-time=2s", "raised=7")) {
			CloudApplication application = context.getBean(CloudApplication.class);
			// Changed between the import and the end of the start.
			assertThat(application.nextRefresh()).containsExactly("limit");
			assertThat(context.getBean(CloudApplication.Limit.class).value()).isEqualTo(7);
			KvClient client = context.getBean(KvClient.class);
			List<CompletableFuture<Long>> writes = new ArrayList<>();
			for (int i = 1; i <= 50; i++) {
				writes.add(client.putAsync("config/orders/limit", ByteString.copyFromUtf8(Integer.toString(i))));
				writes.add(client.putAsync("config/orders/other." + i, ByteString.EMPTY));
			}
			writes.forEach(CompletableFuture::join);
			Set<String> changed = new HashSet<>();
			int refreshes = 0;
			while (changed.size() < 51) {
				changed.addAll(application.nextRefresh());
				refreshes++;
			}
			// One, unless the writes take longer than the settle time.
			assertThat(refreshes).isLessThan(10);
			assertThat(context.getBean(CloudApplication.Limit.class).value()).isEqualTo(50);
			assertThat(application.refreshes()).isZero();
			int watchers = watchers(context);
			int threads = Thread.activeCount();
			for (int i = 0; i < REFRESHES; i++) {
				context.getBean(ContextRefresher.class).refresh();
			}
			assertThat(watchers(context)).isEqualTo(watchers);
			assertThat(Thread.activeCount()).isLessThan(threads + 10);
		}
	}

	@Test
	@Tag("integration")
	void refreshIsRepeatedUntilTheServerIsAvailable(@TempDir Path directory) throws Exception {
		try (Outage outage = new Outage(directory);
				ConfigurableApplicationContext context = CloudApplication.run("spring.config.import=kv:",
						"kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + outage.port,
						"kv.client.request-timeout=3s", "kv.config.settle-time=0")) {
			context.addApplicationListener(outage);
			context.getBean(KvClient.class).put("config/orders/limit", "5");
			outage.acknowledged.complete(null);
			assertThat(context.getBean(CloudApplication.class).nextRefresh()).containsExactly("limit");
			assertThat(context.getBean(CloudApplication.Limit.class).value()).isEqualTo(5);
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	@Tag("integration")
	void valueOfTheWrongTypeIsUndoneAndRefusedOneIsNotUsed(CapturedOutput output) {
		try (ConfigurableApplicationContext context = CloudApplication.run("spring.config.import=optional:kv:",
				"kv.config.settle-time=0", "spring.main.sources=" + Pools.class.getName())) {
			KvClient client = context.getBean(KvClient.class);
			Environment environment = context.getEnvironment();
			client.put("config/orders/limit", "abc");
			await().until(() -> output.getOut().contains("[config/orders/limit] cannot be used"));
			assertThat(environment.getProperty("limit")).isNull();
			assertThat(context.getBean(CloudApplication.Limit.class).value()).isZero();
			Pool pool = context.getBean(Pool.class);
			client.put("config/orders/management/endpoints/web/exposure/include", "*");
			client.put("config/orders/pool/size", "5");
			await().until(() -> pool.getSize() == 5);
			assertThat(environment.getProperty("management.endpoints.web.exposure.include")).isNull();
			client.put("config/orders/pool/size", "abc");
			await().until(() -> output.getOut().contains("[config/orders/pool/size] cannot be used"));
			assertThat(environment.getProperty("pool.size")).isEqualTo("5");
			assertThat(pool.getSize()).isEqualTo(5);

			client.delete("config/orders/pool/size");
			await().until(() -> pool.getSize() == 0);
		}
	}

	@Test
	void typedValueFollowsAndKeepsTheLastGoodOne() {
		try (ConfigurableApplicationContext context = CloudApplication.run("spring.config.import=optional:kv:",
				"spring.main.web-application-type=none", "kv.config.settle-time=0",
				"spring.main.sources=" + Pools.class.getName())) {
			KvClient client = context.getBean(KvClient.class);
			KvConfig<Pool> pool = context.getBean(KvConfigs.class).get(Pool.class);
			client.put("config/orders/pool/size", "5");
			await().until(() -> pool.get().getSize() == 5);
			client.put("config/orders/pool/size", "abc");
			client.put("config/orders/limit", "3");
			await().until(() -> context.getBean(CloudApplication.Limit.class).value() == 3);
			assertThat(context.getEnvironment().getProperty("pool.size")).isEqualTo("5");
			assertThat(pool.get().getSize()).isEqualTo(5);
			client.delete("config/orders/pool/size");
			await().until(() -> pool.get().getSize() == 0);
		}
	}

	private static int watchers(ConfigurableApplicationContext context) {
		return context.getBean(KvServer.class).status().watches().watchers();
	}

	/** Registers the properties. */
	@EnableConfigurationProperties(Pool.class)
	static class Pools {

	}

	/** Properties that a refresh binds again. */
	@ConfigurationProperties("pool")
	public static class Pool {

		private volatile int size;

		public int getSize() {
			return this.size;
		}

		public void setSize(int size) {
			this.size = size;
		}

	}

	/**
	 * A server that stops before the first refresh, and is started again before the
	 * second one.
	 */
	private static final class Outage implements ApplicationListener<RefreshEvent>, Ordered, AutoCloseable {

		private final Path directory;

		private final int port;

		/** The event of a change can arrive before the response to it. */
		private final CompletableFuture<Void> acknowledged = new CompletableFuture<>();

		private KvServer server;

		private int refreshes;

		Outage(Path directory) {
			this.directory = directory;
			this.server = open(directory, 0);
			this.port = this.server.port();
		}

		private static KvServer open(Path directory, int port) {
			InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
			KvServer server = KvServer.open(KvServerOptions.builder()
				.dataDirectory(directory)
				.port(PortOptions.builder().addresses(List.of(address)).build())
				.build());
			server.listen();
			return server;
		}

		@Override
		public void onApplicationEvent(RefreshEvent event) {
			this.refreshes++;
			if (this.refreshes == 1) {
				this.acknowledged.orTimeout(1, TimeUnit.MINUTES).join();
				this.server.close();
			}
			else if (this.refreshes == 2) {
				this.server = open(this.directory, this.port);
			}
		}

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public void close() {
			this.server.close();
		}

	}

}
