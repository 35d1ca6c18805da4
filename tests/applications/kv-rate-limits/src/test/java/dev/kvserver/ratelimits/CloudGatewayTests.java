package dev.kvserver.ratelimits;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.gateway.filter.ratelimit.KeyResolver;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.gateway.server.mvc.filter.Bucket4jFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayServerResponse;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.StringUtils;
import org.springframework.web.servlet.function.HandlerFilterFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Mono;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The manual's recipes for both gateways, on routes with 3 and 1,000 calls an hour. */
@Tag("integration")
@ExtendWith(OutputCaptureExtension.class)
class CloudGatewayTests {

	private static final String WARNING = "A rate limit cannot be checked";

	private static SpringApplicationBuilder application(Class<?> type) {
		return new SpringApplicationBuilder(type).properties("server.port=0", "kv.server.listen.enabled=false",
				"kv.server.store.type=memory", "kv.server.mode=standalone", "kv.client.request-timeout=60s",
				"kv.rate-limit.slots=1");
	}

	private static String[] route(int index, String id, int capacity) {
		String route = "spring.cloud.gateway.server.webflux.routes[" + index + "].";
		return new String[] { route + "id=" + id, route + "uri=no://op", route + "predicates[0]=Path=/" + id,
				route + "filters[0].name=RequestRateLimiter",
				route + "filters[0].args.bucket4j-rate-limiter.capacity=" + capacity,
				route + "filters[0].args.bucket4j-rate-limiter.refill-period=1h" };
	}

	static SpringApplicationBuilder reactiveGateway() {
		return application(ReactiveGateway.class).web(WebApplicationType.REACTIVE)
			.properties("spring.cloud.gateway.server.webmvc.enabled=false")
			.properties(route(0, "export", 3))
			.properties(route(1, "search", 1_000));
	}

	static SpringApplicationBuilder servletGateway() {
		return application(ServletGateway.class).web(WebApplicationType.SERVLET)
			.properties("spring.cloud.gateway.server.webflux.enabled=false");
	}

	@Test
	void reactiveGatewayLimitsRequests(CapturedOutput output) {
		assertLimits(reactiveGateway(), 429, output);
	}

	@Test
	void servletGatewayLimitsRequests(CapturedOutput output) {
		assertLimits(servletGateway(), 503, output);
	}

	@Test
	void recipesAreThoseOfTheManual() throws IOException {
		Path module = Path.of(System.getProperty("basedir", "."));
		String page = Files.readString(module.resolve("../../../docs/develop/rate-limits.md"));
		String source = Files
			.readString(module.resolve("src/test/java/dev/kvserver/ratelimits/CloudGatewayTests.java"));
		assertThat(Pattern.compile("(?s)```java(.*?)```")
			.matcher(page.substring(page.indexOf("## Spring Cloud Gateway")))
			.results()
			.map((block) -> block.group(1).replaceAll("import .*", ""))).hasSize(2)
			.allSatisfy((recipe) -> assertThat(source).containsIgnoringWhitespaces(recipe));
	}

	/** Returns the status of a call of a route by a user. */
	static BiFunction<String, Integer, Integer> statuses(ConfigurableApplicationContext context) {
		HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
		String url = "http://localhost:" + context.getEnvironment().getProperty("local.server.port") + "/";
		return (route, user) -> http
			.sendAsync(HttpRequest.newBuilder(URI.create(url + route))
				.header((user >= 0) ? "X-Api-Key" : "X-Other", "key-" + user)
				.build(), HttpResponse.BodyHandlers.discarding())
			.join()
			.statusCode();
	}

	static void assertRoutesHaveTheirOwnLimits(BiFunction<String, Integer, Integer> status) {
		assertThat(status.apply("search", -1)).isEqualTo(403);
		// This bucket is not full again for a long time, so it keeps its place.
		assertThat(IntStream.range(0, 50).map((call) -> status.apply("search", 0))).containsOnly(200);
		assertThat(IntStream.range(0, 4).map((call) -> status.apply("export", 0))).containsExactly(200, 200, 200, 429);
	}

	private static void assertLimits(SpringApplicationBuilder application, int failed, CapturedOutput output) {
		try (ConfigurableApplicationContext context = application.run()) {
			BiFunction<String, Integer, Integer> status = statuses(context);
			assertRoutesHaveTheirOwnLimits(status);
			assertThat(IntStream.range(1, 15).map((user) -> status.apply("export", user))).containsOnly(200);
			assertThat(status.apply("export", 15)).isEqualTo(failed);
			assertThat(status.apply("search", 0)).isEqualTo(200);
			await("the warning").until(() -> output.getAll().contains(WARNING + ", so"));

			int before = output.getAll().length();
			context.getBean(KvServer.class).close();
			assertThat(IntStream.range(0, 20).map((call) -> status.apply("search", 0))).containsOnly(failed);
			await("the warning").untilAsserted(
					() -> assertThat(StringUtils.countOccurrencesOf(output.getAll().substring(before), WARNING))
						.isBetween(1, 5));
		}
	}

	@EnableAutoConfiguration(exclude = FilterAutoConfiguration.class)
	static class ReactiveGateway {

		@Bean
		NettyReactiveWebServerFactory netty() {
			return new NettyReactiveWebServerFactory();
		}

		@Bean
		KeyResolver byRouteAndApiKey() {
			return (exchange) -> {
				Route route = exchange.getRequiredAttribute(ServerWebExchangeUtils.GATEWAY_ROUTE_ATTR);
				return Mono.justOrEmpty(exchange.getRequest().getHeaders().getFirst("X-Api-Key"))
					.map((apiKey) -> "route:" + route.getId() + ":" + apiKey);
			};
		}

	}

	@EnableAutoConfiguration
	static class ServletGateway {

		@Bean
		RouterFunction<ServerResponse> routes() {
			return route("export", 3).and(route("search", 1_000));
		}

		private RouterFunction<ServerResponse> route(String id, long capacity) {
			return GatewayRouterFunctions.route(id)
				.GET("/" + id, (request) -> GatewayServerResponse.ok().build())
				.filter(hourly(capacity))
				.build();
		}

		HandlerFilterFunction<ServerResponse, ServerResponse> hourly(long capacity) {
			return Bucket4jFilterFunctions.rateLimit(capacity, Duration.ofHours(1), (request) -> {
				Object route = request.attribute(MvcUtils.GATEWAY_ROUTE_ID_ATTR).orElseThrow();
				String apiKey = request.headers().firstHeader("X-Api-Key");
				return (apiKey != null) ? "route:" + route + ":" + apiKey : "";
			});
		}

	}

}
