package dev.kvserver.sample.cluster;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;

/** The slice of Spring MVC responds to a failure of the store as the application does. */
@WebMvcTest(properties = "spring.config.name=none")
@AutoConfigureTestKv
@ContextConfiguration(classes = WebSliceTests.Orders.class)
@DirtiesContext
class WebSliceTests {

	@Test
	void requestGets503IfTheStoreFails(@Autowired MockMvcTester mvc, @Autowired TestKv kv) {
		assertThat(mvc.post().uri("/orders")).hasStatusOk();
		kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
		assertThat(mvc.post().uri("/orders")).hasStatus(503).hasHeader("Retry-After", "5");
	}

	@RestController
	static class Orders {

		private final KvClient client;

		Orders(KvClient client) {
			this.client = client;
		}

		@PostMapping("/orders")
		void order() {
			this.client.put("orders/1", "tea");
		}

	}

}
