package dev.kvserver.clientonly;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.UUID;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeadership;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs two instances of the application on the etcd at {@code kv.endpoint}. */
@EnabledIfSystemProperty(named = "kv.endpoint", matches = ".+")
@Tag("spring")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdApplicationTests {

	private static final String ENDPOINT = System.getProperty("kv.endpoint", "");

	private final String namespace = UUID.randomUUID() + "/";

	private final HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

	@AutoClose
	private ConfigurableApplicationContext blue;

	@AutoClose
	private ConfigurableApplicationContext green;

	@BeforeAll
	void startBoth() {
		this.blue = start();
		this.blue.getBean(KvClient.class).put("config/shop/greeting", "hello");
		this.green = start();
	}

	@Test
	void configurationIsImportedAndReloaded() {
		assertThat(this.green.getEnvironment().getProperty("greeting")).isEqualTo("hello");
		await().until(() -> "hello".equals(this.blue.getEnvironment().getProperty("greeting")));
	}

	@Test
	void sessionContinuesOnTheOtherInstance() throws Exception {
		assertThat(get(this.blue, "/visits")).isEqualTo("1");
		assertThat(get(this.green, "/visits")).isEqualTo("2");
	}

	@Test
	void cacheIsInvalidatedByTheOtherInstance() throws Exception {
		await().until(() -> get(this.blue, "/offer").equals(get(this.blue, "/offer")));
		String cached = get(this.blue, "/offer");
		requireNonNull(this.green.getBean(CacheManager.class).getCache("offers")).clear();
		await().until(() -> !get(this.blue, "/offer").equals(cached));
	}

	@Test
	void lockExcludesTheOtherInstance() throws Exception {
		try (KvOwnership lock = this.blue.getBean(KvLocks.class).acquire("stock")) {
			assertThat(this.green.getBean(KvLocks.class).tryAcquire("stock")).isNull();
			assertThat(get(this.blue, "/actuator/kv")).contains("stock", "\"token\":" + lock.token());
		}
		this.green.getBean(KvLocks.class).acquire("stock").close();
	}

	@Test
	void listenerReceivesWhatTheTemplateWrites() {
		this.blue.getBean(KvTemplate.class).values("orders/", String.class).put("1", "tea");
		await().until(() -> this.green.getBean(ShopApplication.class).orders().contains("tea"));
	}

	@Test
	void oneInstanceLeads() {
		KvLeadership second = this.green.getBean(KvLeadership.class);
		await().until(() -> this.blue.getBean(KvLeadership.class).leadership("billing") != null);
		await().until(() -> second.leadership("billing") == null && second.candidates("billing").size() == 2);
	}

	@Test
	void bothInstancesAreRegistered() {
		await().until(() -> this.blue.getBean(KvServices.class).instances("http/shop").size() == 2);
	}

	@Test
	void actuatorHasHealthAndMeters() throws Exception {
		assertThat(get(this.blue, "/actuator/health/kv")).contains("\"UP\"");
		assertThat(get(this.blue, "/actuator/metrics")).contains("kv.lock", "grpc.client");
	}

	private ConfigurableApplicationContext start() {
		return new SpringApplicationBuilder(ShopApplication.class)
			.properties("spring.application.name=shop", "spring.config.import=kv:", "kv.config.allow=greeting",
					"server.port=0", "kv.client.endpoints=" + ENDPOINT, "kv.client.namespace=" + this.namespace,
					"kv.client.request-timeout=30s", "kv.encryption.secret=0123456789abcdef0123456789abcdef",
					"kv.registration.enabled=true", "kv.registration.drain-delay=0",
					"management.endpoints.web.exposure.include=health,kv,metrics",
					"management.endpoint.health.show-components=always")
			.run();
	}

	private String get(ConfigurableApplicationContext instance, String path) throws Exception {
		URI uri = URI.create("http://127.0.0.1:" + instance.getEnvironment().getProperty("local.server.port") + path);
		return this.browser.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
	}

}
