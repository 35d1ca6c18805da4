package dev.kvserver.spring.boot.server.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;

class KvServerAutoConfigurationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class));

	@Test
	void embeddedStoreWorksWithoutAnyProperty() {
		this.contextRunner.run((context) -> {
			KvStore store = context.getBean(KvStore.class);
			store.put("key", ByteString.copyFromUtf8("value"), TIMEOUT);
			assertThat(store.get("key", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("value"));
		});
	}

	@Test
	void noBeanIsCreatedForAnExternalServer() {
		this.contextRunner.withPropertyValues("kv.server.mode=external")
			.run((context) -> assertThat(context).hasNotFailed()
				.doesNotHaveBean(KvServer.class)
				.doesNotHaveBean(KvStore.class)
				.doesNotHaveBean(KvServerOptions.class)
				.doesNotHaveBean(Clock.class));
		this.contextRunner.withPropertyValues("kv.server.mode=standalone")
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class));
	}

	@Test
	void actuatorIsNotNeeded() {
		this.contextRunner.withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class));
	}

	@Test
	void nameIsDefaultWithoutAnyOther() {
		this.contextRunner.run((context) -> assertThat(options(context).name()).isEqualTo("default"));
		this.contextRunner.withPropertyValues("spring.application.name=")
			.run((context) -> assertThat(options(context).name()).isEqualTo("default"));
	}

	@Test
	void nameIsThatOfTheApplication() {
		this.contextRunner.withPropertyValues("spring.application.name=shop")
			.run((context) -> assertThat(options(context).name()).isEqualTo("shop"));
	}

	@Test
	void nameOfTheMemberWinsOverThatOfTheApplication() {
		this.contextRunner.withPropertyValues("spring.application.name=shop", "kv.server.name=m1")
			.run((context) -> assertThat(options(context).name()).isEqualTo("m1"));
	}

	@Test
	void invalidValueFailsTheStartAndNamesTheProperty() {
		this.contextRunner.withPropertyValues("kv.server.grpc.max-txn-ops=0")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOfSatisfying(InvalidConfigurationPropertyValueException.class,
						(ex) -> assertThat(ex.getName()).isEqualTo("kv.server.grpc.max-txn-ops")));
	}

	@ParameterizedTest
	@CsvSource({ "memory=100TB, Set 'kv.server.memory' to at most", "memory=1MB, Set 'kv.server.memory' to at least",
			"grpc.max-request-size=20MB, or lower 'kv.server.grpc.max-request-size'" })
	void memoryThatDoesNotFitFailsTheStart(String property, String remedy) {
		this.contextRunner.withPropertyValues("kv.server.memory=100MB", "kv.server." + property)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(InvalidConfigurationPropertyValueException.class)
				.hasMessageContaining(remedy));
	}

	@Test
	void customizersAreCalledInTheirOrderAfterTheProperties() {
		this.contextRunner.withUserConfiguration(TwoCustomizers.class)
			.withPropertyValues("kv.server.name=property", "kv.server.version=3.6.1")
			.run((context) -> {
				assertThat(options(context).name()).isEqualTo("second");
				assertThat(options(context).version()).isEqualTo("3.6.1");
			});
	}

	@Test
	void customClockIsUsed() {
		this.contextRunner.withUserConfiguration(OwnClock.class).run((context) -> {
			assertThat(context).hasSingleBean(Clock.class).doesNotHaveBean("kvClock");
			assertThat(options(context).clock()).isSameAs(context.getBean("ownClock"));
		});
	}

	@Test
	void optionsOfTheUserReplaceTheProperties() {
		this.contextRunner.withUserConfiguration(OwnOptions.class)
			.withPropertyValues("kv.server.name=property")
			.run((context) -> {
				assertThat(context).hasSingleBean(KvServerOptions.class);
				assertThat(options(context).name()).isEqualTo("own");
			});
	}

	@Test
	void customServerIsUsed() {
		this.contextRunner.withUserConfiguration(OwnServer.class).run((context) -> {
			assertThat(context).hasSingleBean(KvServer.class).doesNotHaveBean("kvServer");
			assertThat(context).hasSingleBean(KvStore.class);
		});
	}

	@Test
	void factoryOfTheUserOpensAndClosesTheServerAfterItsUsers() {
		List<String> seen = new ArrayList<>();
		KvServerFactory factory = new KvServerFactory() {

			@Override
			public KvServer open(KvServerOptions options) {
				seen.add("open " + options.name());
				return KvServer.open(options);
			}

			@Override
			public void close(KvServer server) {
				seen.add("close " + server.store().get("key", TIMEOUT));
				server.close();
			}

		};
		this.contextRunner.withBean(KvServerFactory.class, () -> factory)
			.withPropertyValues("kv.server.name=m1")
			.run((context) -> assertThat(context).hasSingleBean(KvServerFactory.class));
		assertThat(seen).containsExactly("open m1", "close null");
	}

	@Test
	void portOfASharedServerStaysOpen() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.run((first) -> {
				KvServer shared = first.getBean(KvServer.class);
				this.contextRunner.withBean(KvServerFactory.class, () -> new KvServerFactory() {

					@Override
					public KvServer open(KvServerOptions options) {
						return shared;
					}

					@Override
					public void close(KvServer server) {
						// The first context uses it.
					}

				}).run((second) -> assertThat(second.getBean(KvServer.class)).isSameAs(shared));
				assertThat(shared.addresses()).isNotEmpty();
			});
	}

	@Test
	void severalContextsInOneJvmHaveTheirOwnData() {
		this.contextRunner.run((first) -> {
			first.getBean(KvStore.class).put("key", ByteString.EMPTY, TIMEOUT);
			this.contextRunner.run((second) -> assertThat(second.getBean(KvStore.class).get("key", TIMEOUT)).isNull());
			assertThat(first.getBean(KvStore.class).get("key", TIMEOUT)).isNotNull();
		});
	}

	@Test
	void customStoreIsUsed() {
		this.contextRunner.withUserConfiguration(OwnStore.class)
			.run((context) -> assertThat(context).hasSingleBean(KvStore.class).doesNotHaveBean("kvStore"));
	}

	private static KvServerOptions options(org.springframework.context.ApplicationContext context) {
		return context.getBean(KvServerOptions.class);
	}

	@Configuration(proxyBeanMethods = false)
	static class TwoCustomizers {

		@Bean
		@Order(2)
		KvServerOptionsCustomizer second() {
			return (options) -> options.name("second");
		}

		@Bean
		@Order(1)
		KvServerOptionsCustomizer first() {
			return (options) -> options.name("first");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnClock {

		@Bean
		Clock ownClock() {
			return () -> 42;
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnOptions {

		@Bean
		KvServerOptions ownOptions() {
			return KvServerOptions.builder().name("own").build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnServer {

		@Bean
		KvServer ownServer() {
			return KvServer.open(KvServerOptions.builder().build());
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnStore {

		@Bean
		KvStore ownStore(KvServer server) {
			return server.store();
		}

	}

	@Test
	void storeInMemoryContinuesAboveTheRevisionsOfTheLastRun() {
		AtomicLong last = new AtomicLong();
		this.contextRunner
			.run((context) -> last.set(context.getBean(KvStore.class).put("a", ByteString.EMPTY, TIMEOUT)));
		this.contextRunner.run((context) -> assertThat(context.getBean(KvServer.class).status().compactRevision())
			.isGreaterThan(last.get()));
		this.contextRunner.withPropertyValues("kv.server.store.continue-revisions=false")
			.run((context) -> assertThat(context.getBean(KvServer.class).status().revision()).isOne());
	}

}
