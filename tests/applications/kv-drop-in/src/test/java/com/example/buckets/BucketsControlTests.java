package com.example.buckets;

import java.time.Duration;
import java.util.UUID;

import dev.kvserver.testing.Waiting;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The control is Bucket4j's module for Lettuce. Both have their default expiry. */
@SpringBootTest(webEnvironment = WebEnvironment.NONE, properties = "kv.server.listen.enabled=false")
class BucketsControlTests {

	@Test
	void planAndCreditOutlastAnIdleTime(@Autowired ProxyManager<String> buckets) {
		Bucket plan = buckets.getProxy(UUID.randomUUID().toString(), () -> perSecond(10));
		Bucket credit = buckets.getProxy(UUID.randomUUID().toString(), () -> perSecond(10));
		plan.replaceConfiguration(perSecond(1_000), TokensInheritanceStrategy.RESET);
		credit.forceAddTokens(500);
		// Other full buckets expire after ten seconds.
		Waiting.pause(Duration.ofSeconds(13));
		assertThat(plan.getAvailableTokens()).isEqualTo(1_000);
		assertThat(credit.getAvailableTokens()).isEqualTo(510);
	}

	private static BucketConfiguration perSecond(int tokens) {
		return BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(tokens).refillGreedy(tokens, Duration.ofSeconds(1)))
			.build();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	static class Application {

		@Configuration(proxyBeanMethods = false)
		@Profile("reference")
		static class BucketsInRedis {

			@Bean
			ProxyManager<String> buckets(LettuceConnectionFactory redis) {
				return Bucket4jLettuce.casBasedBuilder((RedisClient) redis.getRequiredNativeClient())
					.build()
					.withMapper((name) -> name.getBytes(UTF_8));
			}

		}

	}

}
