package dev.kvserver.spring.cloud;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Three instances that are replaced one after the other while they are called. */
@Tag("more-integration")
class RollingRestartTests {

	private static final Duration CALL_PAUSE = Duration.ofMillis(1);

	private final KvServer registry = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build())
		.build());

	private final Deque<ConfigurableApplicationContext> instances = new ArrayDeque<>();

	@AfterEach
	void stop() {
		// Each waits for the drain delay.
		this.instances.stream()
			.map((instance) -> CompletableFuture.runAsync(instance::close))
			.toList()
			.forEach(CompletableFuture::join);
		this.registry.close();
	}

	private ConfigurableApplicationContext run(String... properties) {
		return CloudApplication.run(
				Stream
					.concat(Stream.of("kv.server.mode=external",
							"kv.client.endpoints=127.0.0.1:" + this.registry.port()), Stream.of(properties))
					.toArray(String[]::new));
	}

	private void startInstance() {
		this.instances.add(run("kv.registration.drain-delay=2s"));
	}

	@Test
	void loadBalancerFailsNoCall() throws Exception {
		this.registry.listen();
		for (int i = 0; i < 3; i++) {
			startInstance();
		}
		try (ConfigurableApplicationContext caller = run("spring.application.name=caller",
				"kv.registration.enabled=false", "spring.cloud.loadbalancer.retry.enabled=false")) {
			DiscoveryClient discovery = caller.getBean(DiscoveryClient.class);
			await().until(() -> discovery.getInstances("orders").size() == 3);
			RestClient http = caller.getBean(RestClient.Builder.class).build();
			AtomicBoolean ended = new AtomicBoolean();
			CompletableFuture<Long> calls = CompletableFuture.supplyAsync(() -> {
				long count = 0;
				while (!ended.get()) {
					assertThat(http.get().uri("http://orders/hello").retrieve().body(String.class)).isEqualTo("hello");
					count++;
					// Leaves the processor to the instances, which start meanwhile.
					Waiting.pause(CALL_PAUSE);
				}
				return count;
			});
			for (int i = 0; i < 3; i++) {
				startInstance();
				this.instances.remove().close();
			}
			ended.set(true);
			assertThat(calls.get(30, TimeUnit.SECONDS)).isPositive();
		}
	}

}
