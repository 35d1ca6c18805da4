package dev.kvserver.ratelimits;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.gateway.filter.ratelimit.KeyResolver;
import org.springframework.cloud.gateway.server.mvc.filter.Bucket4jFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayServerResponse;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;

/** The limiters of both gateways, with the beans of the starter. */
@Tag("integration")
class CloudGatewayTests {

	private static final String ROUTE = "spring.cloud.gateway.server.webflux.routes[0].";

	private static SpringApplicationBuilder application(Class<?> type) {
		return new SpringApplicationBuilder(type).properties("server.port=0", "kv.server.listen.enabled=false",
				"kv.server.store.type=memory", "kv.client.request-timeout=60s", "kv.rate-limit.slots=1");
	}

	private static SpringApplicationBuilder reactive() {
		return application(ReactiveGateway.class).web(WebApplicationType.REACTIVE)
			.properties("spring.cloud.gateway.server.webmvc.enabled=false", ROUTE + "id=api", ROUTE + "uri=no://op",
					ROUTE + "predicates[0]=Path=/**", ROUTE + "filters[0].name=RequestRateLimiter",
					ROUTE + "filters[0].args.bucket4j-rate-limiter.capacity=2",
					ROUTE + "filters[0].args.bucket4j-rate-limiter.refill-period=1d");
	}

	@Test
	void reactiveGatewayLimitsRequests() {
		assertLimits(reactive(), 429);
	}

	@Test
	void servletGatewayLimitsRequests() {
		assertLimits(application(ServletGateway.class).web(WebApplicationType.SERVLET)
			.properties("spring.cloud.gateway.server.webflux.enabled=false"), 503);
	}

	private static void assertLimits(SpringApplicationBuilder application, int withoutRoom) {
		try (ConfigurableApplicationContext context = application.run()) {
			HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
			String url = "http://localhost:" + context.getEnvironment().getProperty("local.server.port") + "/";
			IntUnaryOperator status = (user) -> http
				.sendAsync(HttpRequest.newBuilder(URI.create(url + user)).build(),
						HttpResponse.BodyHandlers.discarding())
				.join()
				.statusCode();
			assertThat(IntStream.range(0, 16).map(status)).containsOnly(200);
			assertThat(IntStream.of(16, 0, 0).map(status)).containsExactly(withoutRoom, 200, 429);
		}
	}

	@EnableAutoConfiguration(exclude = FilterAutoConfiguration.class)
	static class ReactiveGateway {

		@Bean
		NettyReactiveWebServerFactory netty() {
			return new NettyReactiveWebServerFactory();
		}

		@Bean
		KeyResolver byPath() {
			return (exchange) -> Mono.just(exchange.getRequest().getPath().value());
		}

	}

	@EnableAutoConfiguration
	static class ServletGateway {

		@Bean
		RouterFunction<ServerResponse> api() {
			return GatewayRouterFunctions.route("api")
				.GET("/*", (request) -> GatewayServerResponse.ok().build())
				.filter(Bucket4jFilterFunctions.rateLimit(2, Duration.ofDays(1), ServerRequest::path))
				.build();
		}

	}

}
