package dev.kvserver.ratelimits;

import java.util.UUID;
import java.util.stream.Stream;

import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The control of {@link CloudGatewayTests}, with a Redis at {@code -Dredis.port}. */
@Tag("spring")
class RedisGatewayTests {

	static Stream<SpringApplicationBuilder> gateways() {
		return Stream.of(CloudGatewayTests.reactiveGateway(), CloudGatewayTests.servletGateway());
	}

	@ParameterizedTest
	@MethodSource("gateways")
	void routesHaveTheirOwnLimits(SpringApplicationBuilder gateway) {
		try (ConfigurableApplicationContext context = gateway.sources(InRedis.class).run()) {
			CloudGatewayTests.assertRoutesHaveTheirOwnLimits(CloudGatewayTests.statuses(context));
			assertThat(context.getBeanNamesForType(AsyncProxyManager.class)).containsExactly("bucketsInRedis");
		}
	}

	static class InRedis {

		@Bean
		RedisClient redis() {
			return RedisClient.create("redis://127.0.0.1:" + Integer.getInteger("redis.port", 6379));
		}

		@Bean
		AsyncProxyManager<String> bucketsInRedis(RedisClient redis) {
			UUID run = UUID.randomUUID();
			return Bucket4jLettuce.casBasedBuilder(redis)
				.build()
				.asAsync()
				.withMapper((name) -> (run + name).getBytes(UTF_8));
		}

	}

}
