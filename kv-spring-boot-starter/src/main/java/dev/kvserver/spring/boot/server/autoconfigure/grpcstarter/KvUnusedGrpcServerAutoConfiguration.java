package dev.kvserver.spring.boot.server.autoconfigure.grpcstarter;

import java.util.Map;

import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import io.grpc.BindableService;

import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that disables the beans that Spring
 * Boot's gRPC starter defines even without a server. The starter's health check scheduler
 * would make the injection of an {@code Executor} ambiguous, and its observation
 * interceptor would do the same for a {@code ServerInterceptor}. This class is applied as
 * late as possible, so that it sees the services that other auto-configurations define.
 */
@AutoConfiguration(after = KvApplicationGrpcServerAutoConfiguration.class,
		before = TaskSchedulingAutoConfiguration.class,
		beforeName = { "org.springframework.boot.grpc.server.autoconfigure.GrpcServerObservationAutoConfiguration",
				"org.springframework.boot.grpc.server.autoconfigure.health."
						+ "GrpcServerHealthSchedulerAutoConfiguration" })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@Conditional(KvUnusedGrpcServerAutoConfiguration.NoServerCondition.class)
@Import(KvUnusedGrpcServerAutoConfiguration.DisablingDefaults.class)
public final class KvUnusedGrpcServerAutoConfiguration {

	static final String PROPERTY_SOURCE = "kvNoGrpcServer";

	static final class NoServerCondition extends AnyNestedCondition {

		NoServerCondition() {
			super(ConfigurationPhase.REGISTER_BEAN);
		}

		@ConditionalOnMissingBean(BindableService.class)
		static class NoServices {

		}

		@ConditionalOnBooleanProperty(name = "spring.grpc.server.enabled", havingValue = false)
		static class ServerDisabled {

		}

	}

	/**
	 * Adds default properties that disable the unused beans. This class is a registrar
	 * because registrars run before the conditions of later auto-configurations are
	 * evaluated again.
	 */
	static final class DisablingDefaults implements ImportBeanDefinitionRegistrar {

		private final Environment environment;

		DisablingDefaults(Environment environment) {
			this.environment = environment;
		}

		@Override
		public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
			((ConfigurableEnvironment) this.environment).getPropertySources()
				.addLast(new MapPropertySource(PROPERTY_SOURCE, Map.of("spring.grpc.server.health.schedule.enabled",
						false, "spring.grpc.server.observation.enabled", false)));
		}

	}

}
