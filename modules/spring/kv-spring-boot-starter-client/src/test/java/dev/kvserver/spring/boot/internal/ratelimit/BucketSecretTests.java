package dev.kvserver.spring.boot.internal.ratelimit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvBucket4jAutoConfiguration;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** The secret of the names, if {@code kv.rate-limit.secret} is not set. */
class BucketSecretTests {

	private static final String FIRST = "first-0123456789abcdefghijklmnopqrstuvwxyz";

	private static final String SECOND = "second-0123456789abcdefghijklmnopqrstuvwxyz";

	private static final BucketConfiguration DAILY = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(10).refillIntervally(10, Duration.ofDays(1)))
		.build();

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final List<KvClient> clients = new ArrayList<>();

	@AfterEach
	void close() {
		this.clients.forEach(KvClient::close);
		this.server.close();
	}

	@Test
	void readerOfTheStoreCannotTestAName() {
		assertThat(bucket(derived(FIRST)).tryConsume(3)).isTrue();
		assertThat(bucket(derived(FIRST)).getAvailableTokens()).isEqualTo(7);
		assertThat(bucket(plain()).getAvailableTokens()).isEqualTo(10);
		assertThat(bucket(derived(SECOND)).getAvailableTokens()).isEqualTo(10);
	}

	@Test
	void bucketThatWasStoredWithoutASecretIsMoved() {
		bucket(plain()).forceAddTokens(90);
		Bucket bucket = bucket(derived(FIRST));
		assertThat(bucket.tryConsume(95)).isTrue();
		assertThat(bucket.tryConsume(6)).isFalse();
		assertThat(client().getAll("rate-limits/")).singleElement()
			.satisfies((slot) -> assertThat(slot.keyText()).startsWith("rate-limits/keyed/"));
	}

	@Test
	void bucketOutlastsTheReplacementOfTheSecret() {
		assertThat(bucket(derived(FIRST)).tryConsume(3)).isTrue();
		assertThat(bucket(derived(SECOND, FIRST)).tryConsume(3)).isTrue();
		assertThat(bucket(derived(SECOND)).getAvailableTokens()).isEqualTo(4);
	}

	@Test
	void instanceWithTheOldSecretKeepsLimitingDuringARollingUpdate() {
		Bucket old = bucket(derived(FIRST));
		Bucket updated = bucket(derived(SECOND, FIRST));
		assertThat(IntStream.range(0, 60).filter((i) -> ((i % 2 == 0) ? old : updated).tryConsume(1))).hasSize(20);
	}

	@Test
	void byteOrderMarkIsNotPartOfTheSecret() {
		assertThat(bucket(configured("\uFEFFrandom\r\n")).tryConsume(3)).isTrue();
		assertThat(bucket(configured("random")).getAvailableTokens()).isEqualTo(7);
	}

	@Test
	void removalCoversTheEarlierPlaces() {
		assertThat(bucket(plain()).tryConsume(3)).isTrue();
		derived(FIRST).removeProxy("api-key");
		assertThat(bucket(derived(FIRST)).getAvailableTokens()).isEqualTo(10);
	}

	@Test
	void applicationWithoutASecretOnlyFailsIfItUsesRateLimits() {
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(KvBucket4jAutoConfiguration.class))
			.withBean(KvClient.class, this::client);
		runner.run((context) -> assertThat(context).hasNotFailed());
		runner.withBean(Limiter.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("Rate limits need a secret", "'kv.rate-limit.secret'"));
		for (String secret : List.of("random", "")) {
			runner.withBean(Limiter.class)
				.withPropertyValues("kv.rate-limit.secret=" + secret)
				.run((context) -> assertThat(bucket(context.getBean(Limiter.class).buckets()).tryConsume(1)).isTrue());
		}
	}

	private static Bucket bucket(ProxyManager<String> buckets) {
		return buckets.getProxy("api-key", () -> DAILY);
	}

	private ProxyManager<String> derived(String... secrets) {
		return new KvProxyManager(client(secrets), new KvRateLimitProperties());
	}

	private ProxyManager<String> plain() {
		return configured("");
	}

	private ProxyManager<String> configured(String secret) {
		KvRateLimitProperties properties = new KvRateLimitProperties();
		properties.setSecret(secret);
		return new KvProxyManager(client(), properties);
	}

	private KvClient client(String... secrets) {
		KvClient client = KvClient.builder(this.server.store())
			.secrets(() -> List.of(secrets))
			.requestTimeout(Duration.ofMinutes(1))
			.build();
		this.clients.add(client);
		return client;
	}

	record Limiter(ProxyManager<String> buckets) {
	}

}
