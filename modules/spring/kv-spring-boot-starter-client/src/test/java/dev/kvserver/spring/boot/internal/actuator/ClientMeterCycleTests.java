package dev.kvserver.spring.boot.internal.actuator;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import io.etcd.jetcd.Client;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MeterRegistryCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** The registry needs filters and customizers, whose class needs beans of the starter. */
@Tag("integration")
class ClientMeterCycleTests {

	/** With tracing, which the class path enables, and which needs the registry, too. */
	@Test
	void classWithAFilterCanInjectAllBeans() {
		new ApplicationContextRunner().withUserConfiguration(Application.class)
			.withPropertyValues("kv.client.endpoints=127.0.0.1:1", "spring.grpc.server.port=0",
					"management.endpoints.web.exposure.include=*")
			.run((context) -> {
				assertThat(context).hasNotFailed().hasBean("kvTracer");
				assertThat(context.getBean(Application.class).injected).hasAtLeastOneElementOfType(KvLocks.class)
					.hasAtLeastOneElementOfType(KvClient.class)
					.hasAtLeastOneElementOfType(Client.class);
				MeterRegistry registry = context.getBean(MeterRegistry.class);
				assertThat(registry.find("kv.lock.wait").tags("customized", "yes").timer()).isNotNull();
				assertThat(registry.find("kv.lock.lost").meter()).isNull();
			});
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final List<Object> injected = new ArrayList<>();

		/** Takes each bean of the starter whose type an application can name. */
		Application(ListableBeanFactory beans) {
			for (String name : beans.getBeanDefinitionNames()) {
				Class<?> type = beans.getType(name);
				if (name.matches("(kv|jetcd).*") && type != null && Modifier.isPublic(type.getModifiers())) {
					this.injected.add(beans.getBean(name));
				}
			}
		}

		@Bean
		MeterFilter filter() {
			return MeterFilter.denyNameStartsWith("kv.lock.lost");
		}

		@Bean
		MeterRegistryCustomizer<MeterRegistry> customizer() {
			return (registry) -> registry.config().commonTags("customized", "yes");
		}

	}

}
