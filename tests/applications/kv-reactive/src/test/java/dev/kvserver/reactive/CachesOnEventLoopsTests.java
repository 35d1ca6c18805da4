package dev.kvserver.reactive;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;

import dev.kvserver.api.KvException;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.test.KvTestCluster;
import dev.kvserver.testing.TcpProxy;
import dev.kvserver.testing.TcpProxy.Direction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.reactivestreams.Publisher;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Caches never wait on a thread of Reactor. */
@ExtendWith(BlockingCalls.class)
class CachesOnEventLoopsTests {

	@Test
	@Tag("integration")
	void embeddedServerThatStops() {
		try (ConfigurableApplicationContext application = start("kv.server.store.type=memory")) {
			Catalog catalog = application.getBean(Catalog.class);
			useEverything(catalog);
			assertThat(BlockingCalls.take()).isEmpty();
			application.getBean(KvServer.class).close();
			useEverything(catalog);
		}
	}

	@Test
	@Tag("spring")
	void distantServerThatFreezes() {
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).build())) {
			server.listen();
			try (TcpProxy network = new TcpProxy(server.addresses().get(0).getPort());
					ConfigurableApplicationContext application = start("kv.server.mode=external",
							"kv.client.endpoints=127.0.0.1:" + network.port())) {
				network.delay(Direction.RESPONSES, Duration.ofMillis(20));
				Catalog catalog = application.getBean(Catalog.class);
				awaitSharedValue(application, "a", -1);
				assertThat(call(400, catalog::mono)).hasSize(400).containsOnly("acme");
				useEverything(catalog);
				network.hold();
				assertThat(call(400, (id) -> catalog.mono(400 + id))).hasSize(400).containsOnly("acme");
				useEverything(catalog);
				network.release();
			}
		}
	}

	@Test
	@Tag("spring")
	void memberWithoutAMajorityMakesAllEvictionsLater() {
		try (KvTestCluster cluster = KvTestCluster.start(3)) {
			int member = (cluster.leader() + 1) % 3;
			try (ConfigurableApplicationContext application = start("kv.server.mode=external",
					"kv.client.endpoints=" + cluster.endpoints().get(member))) {
				Catalog catalog = application.getBean(Catalog.class);
				for (int id : List.of(1, 2)) {
					List.of("a", "b").forEach((cache) -> awaitSharedValue(application, cache, id));
				}
				cluster.isolate(member);
				assertThatExceptionOfType(KvException.class).isThrownBy(() -> catalog.evict(1));
				call(1, (any) -> Mono.fromRunnable(() -> catalog.evict(2)));
				cluster.heal();
				await("the evictions").ignoreExceptions()
					.until(() -> application.getBean(KvClient.class).getAll("caches/values/").isEmpty());
			}
		}
	}

	private static ConfigurableApplicationContext start(String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("kv.server.mode=standalone", "kv.server.listen.enabled=false",
					"kv.encryption.secret=0123456789abcdefghijklmnopqrstuvwxyz", "kv.cache.shared=true",
					"kv.cache.caches.local.shared=false", "kv.client.request-timeout=2s")
			.properties(properties)
			.run();
	}

	/** The first requests of an application can take longer than its timeout. */
	private static void awaitSharedValue(ConfigurableApplicationContext application, String cache, int id) {
		Catalog catalog = application.getBean(Catalog.class);
		await("a shared value").ignoreExceptions().until(() -> {
			catalog.put(id);
			return application.getBean(KvClient.class).get("caches/values/" + cache + "/Integer:" + id) != null;
		});
	}

	/** Each key is used twice, and by several threads. */
	private static void useEverything(Catalog catalog) {
		List<Function<Integer, Publisher<String>>> methods = List.of(catalog::mono, catalog::both, catalog::flux,
				catalog::once, (id) -> Mono.fromFuture(catalog.future(id)), (id) -> Mono.just(catalog.plain(id)),
				(id) -> Mono.just(catalog.plainOnce(id)), catalog::update, (id) -> Mono.just(catalog.put(id)),
				(id) -> catalog.byKey(new Shelf(id, URI.create("urn:a"))), (id) -> catalog.byKey(new Locale.Builder()));
		assertThat(call(8 * methods.size(), (i) -> methods.get(i / 8).apply(i / 2))).hasSize(8 * methods.size())
			.containsOnly("acme");
	}

	private static List<String> call(int count, IntFunction<Publisher<String>> method) {
		return Flux.range(0, count)
			.flatMap((i) -> Flux.defer(() -> method.apply(i)).subscribeOn(Schedulers.parallel()), count)
			.contextWrite((context) -> context.put("tenant", "acme"))
			.collectList()
			.blockOptional()
			.orElseThrow();
	}

	record Shelf(int number, URI library) {

	}

	@EnableAutoConfiguration
	@EnableCaching
	@Import(Catalog.class)
	static class Application {

	}

	@CacheConfig("a")
	static class Catalog {

		@Cacheable
		public Mono<String> mono(int id) {
			return Mono.deferContextual((context) -> Mono.just(context.get("tenant")));
		}

		@Cacheable({ "b", "local" })
		public Mono<String> both(int id) {
			return mono(id);
		}

		@Cacheable("lists")
		public Flux<String> flux(int id) {
			return mono(id).flux();
		}

		@Cacheable
		public Mono<String> byKey(Object key) {
			return mono(0);
		}

		@Cacheable(sync = true)
		public Mono<String> once(int id) {
			return Mono.just("acme");
		}

		@Cacheable
		public CompletableFuture<String> future(int id) {
			return CompletableFuture.completedFuture("acme");
		}

		@Cacheable
		public String plain(int id) {
			return "acme";
		}

		@Cacheable(sync = true)
		public String plainOnce(int id) {
			return "acme";
		}

		@Caching(put = @CachePut, evict = @CacheEvict(cacheNames = "lists", allEntries = true, beforeInvocation = true))
		public Mono<String> update(int id) {
			return mono(id);
		}

		@CachePut({ "a", "b" })
		public String put(int id) {
			return "acme";
		}

		@CacheEvict({ "a", "b" })
		public void evict(int id) {
		}

	}

}
