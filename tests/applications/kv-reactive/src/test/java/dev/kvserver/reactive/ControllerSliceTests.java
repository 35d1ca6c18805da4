package dev.kvserver.reactive;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webflux.test.autoconfigure.WebFluxTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The slice of WebFlux responds to a failure of the store as the application does. */
@WebFluxTest(properties = "spring.test.webtestclient.timeout=30s")
@AutoConfigureTestKv
@ContextConfiguration(classes = ControllerSliceTests.Orders.class)
@DirtiesContext
class ControllerSliceTests {

	@Test
	void requestGets503IfTheStoreFails(@Autowired WebTestClient web, @Autowired TestKv kv) {
		web.post().uri("/orders").exchange().expectStatus().isOk();
		kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
		web.post()
			.uri("/orders")
			.exchange()
			.expectStatus()
			.isEqualTo(503)
			.expectHeader()
			.valueEquals("Retry-After", "5");
	}

	@RestController
	static class Orders {

		private final KvClient client;

		Orders(KvClient client) {
			this.client = client;
		}

		@PostMapping("/orders")
		Mono<Long> order() {
			return Mono.fromCallable(() -> this.client.put("orders/1", "tea")).subscribeOn(Schedulers.boundedElastic());
		}

	}

}
