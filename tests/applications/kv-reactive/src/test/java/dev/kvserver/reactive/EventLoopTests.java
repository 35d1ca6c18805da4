package dev.kvserver.reactive;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.test.KvTestCluster;
import dev.kvserver.spring.session.ReactiveKvSessionRepository;
import dev.kvserver.testing.TcpProxy;
import dev.kvserver.testing.TcpProxy.Direction;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import reactor.blockhound.BlockHound;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Sessions and rate limits never wait on a thread of Reactor. */
@ExtendWith(BlockingCalls.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventLoopTests {

	private static final String NO_COOKIE = "other=1";

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private String url = "";

	@Test
	@Tag("more-integration")
	void embeddedServerThatIsFloodedAndStops(@TempDir Path data) {
		try (ConfigurableApplicationContext shop = start(application("kv.server.store.data-dir=" + data,
				"kv.server.store.quota=4MB", "kv.client.request-timeout=60s", "kv.rate-limit.slots=2"))) {
			String cookie = useEverything();
			MeterRegistry meters = shop.getBean(MeterRegistry.class);
			await("an eviction").until(() -> {
				assertThat(burst((i) -> get("/visit/30000", NO_COOKIE))).extracting(HttpResponse::statusCode)
					.isSubsetOf(200, 503);
				return meters.get("kv.budget.evictions").tag("feature", "sessions").functionCounter().count() > 0;
			});
			assertThat(burst((i) -> get("/limited/stranger" + i, NO_COOKIE))).extracting(HttpResponse::statusCode)
				.contains(503);
			shop.getBean(KvServer.class).close();
			assertOutage(cookie, shop);
			assertThat(BlockingCalls.take()).isEmpty();

			get("/wait", NO_COOKIE).join();
			assertThat(BlockingCalls.take()).as("what BlockHound must find")
				.singleElement()
				.asString()
				.contains("sleep");
		}
	}

	/** Sessions would use the connection before the first request. */
	@Test
	@Order(1)
	@Tag("spring")
	void rateLimitThatOpensTheConnection() {
		try (KvServer server = externalServer();
				ConfigurableApplicationContext shop = start(application("kv.server.mode=external",
						"kv.client.endpoints=localhost:" + server.addresses().get(0).getPort(),
						"kv.client.request-timeout=60s", "kv.session.enabled=false"))) {
			assertThat(shop.getBeansOfType(ReactiveKvSessionRepository.class)).isEmpty();
			assertThat(get("/limited/ann", NO_COOKIE).join().body()).isEqualTo("true");
		}
	}

	@Test
	@Tag("more-integration")
	void distantServerThatFreezes() {
		try (KvServer server = externalServer()) {
			try (TcpProxy network = new TcpProxy(server.addresses().get(0).getPort());
					ConfigurableApplicationContext shop = start(application("kv.server.mode=external",
							"kv.client.endpoints=127.0.0.1:" + network.port(), "kv.client.request-timeout=8s"))) {
				network.delay(Direction.RESPONSES, Duration.ofMillis(20));
				String cookie = useEverything();
				network.hold();
				assertOutage(cookie, shop);
				network.release();
				network.cut();
				await("the login").until(() -> get("/logins", cookie).join().statusCode() == 200);
			}
		}
	}

	@Test
	@Tag("spring")
	void memberThatLeadsAndLosesItsMajority() {
		try (KvTestCluster cluster = KvTestCluster.start(3)) {
			int leader = cluster.leader();
			try (ConfigurableApplicationContext shop = start(application("kv.server.mode=external",
					"kv.client.endpoints=" + cluster.endpoints().get(leader), "kv.client.request-timeout=8s")
				.initializers((GenericApplicationContext context) -> context.registerBean(KvStore.class,
						cluster.server(leader)::store)))) {
				String cookie = useEverything();
				cluster.isolate(leader);
				assertOutage(cookie, shop);
				cluster.heal();
				await("the login on a follower").until(() -> get("/logins", cookie).join().statusCode() == 200);
			}
		}
	}

	private static KvServer externalServer() {
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build();
		KvServer server = KvServer.open(KvServerOptions.builder().port(port).build());
		server.listen();
		return server;
	}

	private static SpringApplicationBuilder application(String... properties) {
		return new SpringApplicationBuilder(ReactiveShop.class)
			.properties("kv.server.mode=standalone", "server.port=0", "server.address=127.0.0.1",
					"kv.server.listen.enabled=false", "kv.encryption.secret=0123456789abcdefghijklmnopqrstuvwxyz",
					"kv.session.created-events=true", "spring.security.user.name=ann",
					"spring.security.user.password={noop}secret")
			.properties(properties);
	}

	private ConfigurableApplicationContext start(SpringApplicationBuilder application) {
		ConfigurableApplicationContext context = application.run();
		this.url = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
		return context;
	}

	/** Returns the cookie of a session with a login. */
	private String useEverything() {
		String visitor = cookie(get("/visit/10", NO_COOKIE).join());
		assertThat(get("/visit/10", visitor).join().body()).isEqualTo("2");
		assertThat(burst((i) -> get("/visit/" + i, (i % 4 == 0) ? visitor : NO_COOKIE)))
			.extracting(HttpResponse::statusCode)
			.containsOnly(200);
		String user = cookie(send(HttpRequest.newBuilder(URI.create(this.url + "/login"))
			.header("Content-Type", "application/x-www-form-urlencoded")
			.POST(HttpRequest.BodyPublishers.ofString("username=ann&password=secret")), visitor).join());
		assertThat(user).isNotEqualTo(visitor);
		assertThat(get("/logins", user).join().body()).isEqualTo("1");
		assertThat(get("/leave", cookie(get("/visit/10", NO_COOKIE).join())).join().body()).isEqualTo("bye");
		assertThat(burst((i) -> get("/limited/ann", NO_COOKIE))).extracting(HttpResponse::body)
			.containsOnly("true", "false")
			.filteredOn("true"::equals)
			.hasSize(20);
		return user;
	}

	private void assertOutage(String cookie, ConfigurableApplicationContext shop) {
		List<CompletableFuture<HttpResponse<String>>> refused = List.of(get("/visit/10", cookie),
				get("/visit/10", NO_COOKIE), get("/limited/bob", NO_COOKIE));
		String actuator = "http://127.0.0.1:" + shop.getEnvironment().getProperty("local.management.port")
				+ "/actuator";
		HttpResponse<String> links = send(HttpRequest.newBuilder(URI.create(actuator)), cookie).join();
		assertThat(links.body()).contains("health");
		assertThat(links.headers().firstValue("Set-Cookie")).isEmpty();
		assertThat(send(HttpRequest.newBuilder(URI.create(actuator + "/health")), cookie).join().body())
			.contains("status");
		assertThat(refused).extracting((response) -> response.join().statusCode()).containsOnly(503);
	}

	private static List<HttpResponse<String>> burst(IntFunction<CompletableFuture<HttpResponse<String>>> request) {
		return IntStream.range(0, 40).mapToObj(request).toList().stream().map(CompletableFuture::join).toList();
	}

	private CompletableFuture<HttpResponse<String>> get(String path, String cookie) {
		return send(HttpRequest.newBuilder(URI.create(this.url + path)), cookie);
	}

	private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request, String cookie) {
		return this.http.sendAsync(request.header("Cookie", cookie).header("Accept", "text/html,*/*;q=0.8").build(),
				HttpResponse.BodyHandlers.ofString());
	}

	private static String cookie(HttpResponse<?> response) {
		return response.headers().firstValue("Set-Cookie").orElseThrow().replaceAll(";.*", "");
	}

}
