package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.server.internal.lifecycle.KvServerStartStopLifecycle;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Opens {@code kv.server.listen.metrics-addresses} in an application that has no client
 * port. The beans decide at run time whether there is such an address, so that an
 * application that was processed ahead of time can get it from its deployment.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(KvMetricsPortConfiguration.NoClientPortCondition.class)
class KvMetricsPortConfiguration {

	private static final String LIFECYCLE = "kvMetricsPortLifecycle";

	/** Opens the port before other beans are created, so that it answers probes early. */
	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvMetricsPortOpening")
	static BeanFactoryInitializer<ListableBeanFactory> kvMetricsPortOpening(Environment environment) {
		return (factory) -> {
			if (KvBindHandler.bind(Binder.get(environment), "kv.server.listen.metrics-addresses", List.class)
				.isBound()) {
				factory.getBean(LIFECYCLE);
			}
		};
	}

	/** Options from a bean may have addresses that serve data, which must stay closed. */
	@Bean
	@Lazy(false)
	@ConditionalOnMissingBean(name = LIFECYCLE)
	@Nullable SmartLifecycle kvMetricsPortLifecycle(KvServer server, ApplicationContext context) {
		if (!server.options().port().servesOnlyMetrics()) {
			return null;
		}
		KvServerStartStopLifecycle lifecycle = new KvServerStartStopLifecycle(server,
				() -> KvServerExtensions.builder().build(), context, () -> {
				});
		lifecycle.open(KvServerExtensions.builder().starting(true).build());
		return lifecycle;
	}

	static class NoClientPortCondition extends NoneNestedConditions {

		NoClientPortCondition() {
			super(ConfigurationPhase.PARSE_CONFIGURATION);
		}

		@Conditional(OpenPortCondition.class)
		static class OpenPort {

		}

	}

}
