package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.config.KvConfig;
import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Max;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.Environment;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

import static org.assertj.core.api.Assertions.assertThat;

/** Typed values that follow the store. The tests decide when it is read. */
@ExtendWith(OutputCaptureExtension.class)
class KvConfigTests {

	private static final Limits DEFAULTS = new Limits(1, 10);

	private final ConfigurableApplicationContext context = ImportingApplication.run("spring.config.import=optional:kv:",
			"kv.config.allow=limits,pool,owner,other", "kv.config.watch=false", "pool.name=${owner:nobody}",
			"spring.main.sources=" + Shop.class.getName());

	private final Shop shop = this.context.getBean(Shop.class);

	private final Environment environment = this.context.getEnvironment();

	@AfterEach
	void close() {
		this.context.close();
	}

	/** Writes one transaction: "a/b=1" sets a key, and "a/b" deletes it. */
	private void write(String... changes) {
		TxnRequest.Builder txn = TxnRequest.newBuilder();
		for (String change : changes) {
			String[] parts = change.split("=", 2);
			ByteString key = ByteString.copyFromUtf8("config/orders/" + parts[0]);
			if (parts.length == 1) {
				txn.addSuccessBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
			}
			else {
				txn.addSuccessBuilder()
					.setRequestPut(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(parts[1])));
			}
		}
		this.context.getBean(KvClient.class).txn(txn.build());
	}

	/** Writes one transaction, and reads the store. */
	private void change(String... changes) {
		write(changes);
		this.context.getBean(ImportedConfig.class).reload();
	}

	private List<String> refusals() {
		return this.context.getBean(KvConfigWatch.class)
			.refusals()
			.stream()
			.map((refusal) -> refusal.key().substring("config/orders/".length()) + ": " + refusal.reason())
			.toList();
	}

	@Test
	void recordFollowsTransactionsAndReturnsToItsDefaults() {
		assertThat(this.shop.limits.get()).isEqualTo(DEFAULTS);
		change("limits/min=20", "limits/max=30");
		change("other=1");
		change("limits/max=030");
		change("limits/min", "limits/max");
		assertThat(this.shop.seen).containsExactly(new Limits(20, 30), DEFAULTS);
		assertThat(this.shop.limits.get()).isEqualTo(DEFAULTS);
	}

	@Test
	void watchReceivesNoValues() throws InterruptedException {
		change("owner=alice");
		BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();
		this.context.getBean(ImportedConfig.class).watch(events::addAll);
		write("owner=bob");
		KvEvent event = events.take();
		assertThat(event.keyText()).isEqualTo("config/orders/owner");
		assertThat(event.value()).isEmpty();
	}

	@Test
	void javaBeanIsReplacedIfItsPropertiesChange() {
		Pool first = this.shop.pool.get();
		change("limits/max=30");
		assertThat(this.shop.pool.get()).isSameAs(first);
		change("pool/price=3 EUR", "pool/weights/a=2");
		assertThat(this.shop.pool.get().price).isEqualTo(new Price(3, "EUR"));
		assertThat(this.shop.pool.get().weights).containsOnlyKeys("a");
		change("owner=alice");
		assertThat(this.shop.pool.get().label).isEqualTo("pool of alice");
		change("pool/price", "pool/weights/a", "pool/weights/b=1");
		assertThat(this.shop.pool.get().price).isNull();
		assertThat(this.shop.pool.get().weights).containsOnlyKeys("b");
		assertThat(first.label).isEqualTo("pool of nobody");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			limits/max=4711     | 'limits.max': is too large
			limits/max=x4711    | 'limits.max' cannot be converted to int
			limits/min=4711     | 'limits.min': is above max
			limits/mxa=4711     | 'limits.mxa' is unknown
			pool/price=4711     | 'pool.price' cannot be converted
			pool/weights/a=4711 | 'pool': is too heavy
			""")
	void invalidValueIsReportedOnceAndBlocksNoOther(String change, String reason, CapturedOutput output) {
		String key = change.substring(0, change.indexOf('='));
		change("limits/max=30");
		write("owner=alice");
		write(change);
		change("other=1");
		change("other=2");
		assertThat(this.shop.seen).containsExactly(new Limits(1, 30));
		assertThat(this.shop.pool.get().label).isEqualTo("pool of alice");
		assertThat(this.environment.getProperty("other")).isEqualTo("2");
		assertThat(this.environment.getProperty(key.replace('/', '.')))
			.isEqualTo(key.equals("limits/max") ? "30" : null);
		assertThat(refusals()).singleElement().asString().startsWith(key).contains(reason).doesNotContain("4711");
		assertThat(output).containsOnlyOnce("[config/orders/" + key + "] cannot be used: " + reason);
		change(key);
		assertThat(refusals()).isEmpty();
	}

	@Test
	void otherThreadsNeverSeeAValueThatIsBeingValidated() {
		change("pool/price=many EUR");
		assertThat(this.context.getBean(Prices.class).seenByOthers).isNotEmpty().containsOnly("none");
	}

	@Test
	void refusedValueIsUsedOnceAnotherMakesItValid() {
		change("pool/price=bad");
		change("limits/min=20");
		change("limits/max=30");
		assertThat(this.shop.seen).containsExactly(new Limits(20, 30));
		assertThat(refusals()).singleElement().asString().startsWith("pool/price");
	}

	@Test
	void transactionIsNeverSplit() {
		change("limits/min=2", "limits/max=bad");
		change("limits/max=worse");
		change("limits/max=30", "pool/price=bad");
		assertThat(this.shop.seen).isEmpty();
		change("pool/price=1 EUR");
		assertThat(this.shop.seen).containsExactly(new Limits(2, 30));
		change("limits/min", "limits/max=bad");
		assertThat(this.shop.limits.get()).isEqualTo(new Limits(2, 30));
		change("limits/min=3");
		assertThat(this.shop.limits.get()).isEqualTo(new Limits(3, 30));
	}

	@Test
	void refusedValueKeepsThePreviousValuesOfItsTransaction() {
		change("owner=alice", "limits/max=20", "logging/level/shop=warn");
		change("owner=Hello ${name}", "limits/max=30");
		change("logging/level/shop=loud");
		change("other=1");
		assertThat(this.environment.resolvePlaceholders("${owner} ${limits.max} ${logging.level.shop} ${other}"))
			.isEqualTo("alice 20 warn 1");
		change("owner=bob");
		assertThat(this.environment.resolvePlaceholders("${owner} ${limits.max}")).isEqualTo("bob 30");
	}

	@Test
	void propertyThatIsNotAllowedDoesNotHoldUpItsTransaction() {
		change("limits/max=30", "greeting=Hello ${name}");
		assertThat(this.shop.limits.get().max()).isEqualTo(30);
		assertThat(this.environment.containsProperty("greeting")).isFalse();
	}

	@Test
	void forbiddenKeyKeepsItsReasonBesideAnInvalidValue() {
		change("limits/max=bad", "server/port=1");
		assertThat(refusals()).satisfiesExactly(
				(first) -> assertThat(first).startsWith("limits/max: the change is not valid"),
				(second) -> assertThat(second).startsWith("server/port").contains("kv.config.allow"));
	}

	@Test
	void listenerThatFailsHoldsUpNoOtherAndCanBeRemoved(CapturedOutput output) {
		List<Limits> later = new ArrayList<>();
		Runnable remove = this.shop.limits.onChange((next) -> {
			throw new IllegalStateException("broken listener");
		});
		this.shop.limits.onChange(later::add);
		change("limits/max=30");
		remove.run();
		change("limits/max=40");
		assertThat(later).containsExactly(new Limits(1, 30), new Limits(1, 40));
		assertThat(output).containsOnlyOnce("broken listener");
	}

	/** Follows two types. */
	@Import(Prices.class)
	static class Shop {

		private final List<Limits> seen = new ArrayList<>();

		private final KvConfig<Limits> limits;

		private final KvConfig<Pool> pool;

		Shop(KvConfig<Limits> limits, KvConfig<Pool> pool) {
			this.limits = limits;
			this.pool = pool;
			limits.onChange(this.seen::add);
		}

		@Bean
		static Validator configurationPropertiesValidator() {
			return Validator.forInstanceOf(Pool.class, (pool, errors) -> {
				if (pool.weights.values().stream().anyMatch((weight) -> weight > 100)) {
					errors.reject("heavy", "is too heavy");
				}
			});
		}

	}

	@Validated
	@ConfigurationProperties(prefix = "limits", ignoreUnknownFields = false)
	record Limits(@DefaultValue("1") int min,
			@DefaultValue("10") @Max(value = 100, message = "is too large") int max) implements Validator {

		@Override
		public boolean supports(Class<?> type) {
			return type == Limits.class;
		}

		@Override
		public void validate(Object target, Errors errors) {
			if (this.min > this.max) {
				errors.rejectValue("min", "order", "is above max");
			}
		}

	}

	@ConfigurationProperties("pool")
	static class Pool {

		private final Map<String, Integer> weights = new HashMap<>();

		private String name = "";

		private String label = "";

		private @Nullable Price price;

		Map<String, Integer> getWeights() {
			return this.weights;
		}

		void setName(String name) {
			this.name = name;
		}

		void setPrice(Price price) {
			this.price = price;
		}

		@PostConstruct
		void complete() {
			this.label = "pool of " + this.name;
		}

	}

	record Price(int amount, String currency) {
	}

	@ConfigurationPropertiesBinding
	static class Prices implements Converter<String, Price> {

		private final List<String> seenByOthers = new ArrayList<>();

		private final Environment environment;

		Prices(Environment environment) {
			this.environment = environment;
		}

		@Override
		public Price convert(String text) {
			this.seenByOthers
				.add(CompletableFuture.supplyAsync(() -> this.environment.getProperty("pool.price", "none")).join());
			int space = text.indexOf(' ');
			return new Price(Integer.parseInt(text.substring(0, space)), text.substring(space + 1));
		}

	}

}
