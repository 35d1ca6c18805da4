package dev.kvserver.spring.cloud;

import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.internal.discovery.KvRegistrar;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Conditions of the auto-configuration. */
class ConditionTests {

	private static final String REGISTRATION = "kvApplicationRegistration";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withPropertyValues("kv.server.mode=external", "spring.application.name=orders")
		.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvServiceAutoConfiguration.class,
				KvDiscoveryAutoConfiguration.class, KvRegistryAutoConfiguration.class,
				KvRefreshAutoConfiguration.class));

	@Test
	void applicationIsRegisteredByDefault() {
		this.contextRunner.run((context) -> assertThat(context).hasBean(REGISTRATION));
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "spring.cloud.discovery.enabled", "spring.cloud.service-registry.auto-registration.enabled" })
	void applicationIsNotRegisteredIfSpringCloudDisablesIt(String property) {
		this.contextRunner.withPropertyValues(property + "=false", "kv.registration.enabled=true")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(REGISTRATION));
	}

	@Test
	void applicationWithSeveralClientsIsNotRegistered() {
		this.contextRunner.withBean("a", KvClient.class, ConditionTests::client)
			.withBean("b", KvClient.class, ConditionTests::client)
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(REGISTRATION));
	}

	private static KvClient client() {
		return KvClient.builder(GrpcKvStore.builder(List.of("127.0.0.1:1")).build()).build();
	}

	@Test
	void registrarOfTheApplicationReplacesTheDefault() {
		this.contextRunner.withBean(KvRegistrar.class, () -> (service, instance) -> {
			throw new IllegalStateException("there is no server to register");
		}).run((context) -> assertThat(context).hasSingleBean(KvRegistrar.class).hasBean(REGISTRATION));
	}

	@Test
	void applicationStartsWithoutSpringCloud() {
		this.contextRunner.withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
			.run((context) -> assertThat(context).hasNotFailed()
				.doesNotHaveBean(HttpServices.class)
				.doesNotHaveBean(KvServiceRegistry.class));
	}

}
