package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.Map;

import io.grpc.BindableService;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that disables Spring Boot's
 * scheduler of gRPC health checks if the application has no gRPC services. It would add a
 * {@code TaskScheduler} to every application with this starter, which makes the injection
 * of an {@code Executor} ambiguous. Applied as late as possible, to see the services of
 * other auto-configurations.
 */
@AutoConfiguration(after = KvGrpcBridgeAutoConfiguration.class, before = TaskSchedulingAutoConfiguration.class,
		beforeName = "org.springframework.boot.grpc.server.autoconfigure.health."
				+ "GrpcServerHealthSchedulerAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnMissingBean(BindableService.class)
@Import(KvGrpcHealthSchedulerAutoConfiguration.SchedulerDisabler.class)
public final class KvGrpcHealthSchedulerAutoConfiguration {

	/** Runs before the conditions of later auto-configurations are checked again. */
	static final class SchedulerDisabler implements ImportBeanDefinitionRegistrar {

		private final Environment environment;

		SchedulerDisabler(Environment environment) {
			this.environment = environment;
		}

		@Override
		public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
			((ConfigurableEnvironment) this.environment).getPropertySources()
				.addLast(new MapPropertySource("kvNoGrpcServices",
						Map.of("spring.grpc.server.health.schedule.enabled", false)));
		}

	}

}
