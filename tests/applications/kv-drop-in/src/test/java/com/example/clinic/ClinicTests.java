package com.example.clinic;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Two instances of the clinic, with {@code open-in-view} and the other defaults. */
@Timeout(300)
class ClinicTests {

	private static final HttpClient http = HttpClient.newHttpClient();

	private static final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	@BeforeAll
	static void start() {
		start("kv.server.mode=standalone", "kv.server.listen.addresses=127.0.0.1:0", "kv.server.auth.enabled=false");
		start("kv.server.mode=external", "spring.jpa.hibernate.ddl-auto=none",
				"kv.client.endpoints=127.0.0.1:" + instances.getFirst().getBean(KvServer.class).port());
	}

	private static void start(String... settings) {
		Stream<String> shared = Stream.of("server.address=127.0.0.1", "server.port=0",
				"spring.datasource.url=jdbc:h2:mem:clinic", "kv.client.request-timeout=60s",
				"kv.encryption.secret=q3Jx0m7Zp1vK8sT2yWb5Hn9cR4eLd6UfGa0iOoXkVMY=");
		instances.add(new SpringApplicationBuilder(Clinic.class)
			.run(Stream.concat(shared, Stream.of(settings)).map("--"::concat).toArray(String[]::new)));
	}

	@AfterAll
	static void stop() {
		http.close();
		instances.reversed().forEach(ConfigurableApplicationContext::close);
	}

	private static CompletableFuture<HttpResponse<String>> send(int instance, String method, String path) {
		String port = instances.get(instance).getEnvironment().getRequiredProperty("local.server.port");
		return http.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.method(method, HttpRequest.BodyPublishers.noBody())
			.build(), HttpResponse.BodyHandlers.ofString());
	}

	@Test
	void allConcurrentVisitsAreKept() throws InterruptedException {
		String id = send(0, "POST", "/owners/new").join().body();
		KvLocks locks = instances.getFirst().getBean(KvLocks.class);
		List<CompletableFuture<HttpResponse<String>>> visits = new ArrayList<>();
		try (KvOwnership taken = locks.acquire("owners/" + id)) {
			for (int i = 0; i < 24; i++) {
				String path = ((i % 3 == 0) ? "/owners/0" : "/owners/") + id
						+ ((i % 4 < 2) ? "/visits/new" : "/emergencies");
				visits.add(send(i % 2, "POST", path + "?description=" + i));
			}
			await("the requests of the other instance").until(() -> locks.queue(taken.name()).size() == 2);
			assertThat(send(1, "GET", "/owners/" + id).join().body()).isEqualTo("[]");
		}
		assertThat(visits).allSatisfy((visit) -> assertThat(visit.join().statusCode()).isIn(200, 302));
		assertThat(instances.getLast().getBean(Clinic.Owners.class).findById(Long.valueOf(id)).orElseThrow().visits)
			.containsExactlyInAnyOrderElementsOf(IntStream.range(0, 24).mapToObj(Integer::toString).toList());
	}

	@Test
	void lockedRequestBypassesTheSecondLevelCacheBeforeItsFirstTransaction() {
		assertThat(send(0, "POST", "/owners/1/cache-mode").join().body()).isEqualTo("BYPASS");
		assertThat(send(0, "GET", "/owners/1/cache-mode").join().body()).isEqualTo("USE");
	}

}
