package dev.kvserver.spring.boot.server.autoconfigure.grpcstarter;

import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import io.grpc.BindableService;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.grpc.server.GrpcServletRegistration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.InProcessGrpcServerFactory;
import org.springframework.grpc.server.service.GrpcService;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that fails startup if Spring Boot's
 * gRPC server would publish the application's services although the application has not
 * asked for that server. The services may be meant for a server that the application
 * builds and protects itself. Turning the server off automatically could be just as
 * wrong, so the developer has to decide.
 */
@AutoConfiguration
@ConditionalOnClass({ GrpcService.class, GrpcServerProperties.class })
public final class KvGrpcServerConsentAutoConfiguration {

	private static final String PREFIX = "spring.grpc.server";

	/**
	 * Runs before Spring Boot's gRPC server opens its port, even with lazy
	 * initialization.
	 */
	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvGrpcServerConsentCheck", search = SearchStrategy.CURRENT)
	static BeanFactoryInitializer<ConfigurableListableBeanFactory> kvGrpcServerConsentCheck(
			ConfigurableEnvironment environment) {
		return (beans) -> {
			if (bootBeans(beans, GrpcServerFactory.class)
				.anyMatch((name) -> !beans.isTypeMatch(name, InProcessGrpcServerFactory.class))) {
				requireConsent(PREFIX + ".factory.enabled", beans, environment);
			}
			if (bootBeans(beans, GrpcServletRegistration.class).findAny().isPresent()) {
				requireConsent(PREFIX + ".servlet.enabled", beans, environment);
			}
		};
	}

	/**
	 * Returns the names of the beans of the given type that Spring Boot declares. Does
	 * not create the beans.
	 */
	private static Stream<String> bootBeans(ConfigurableListableBeanFactory beans, Class<?> type) {
		return Stream.of(beans.getBeanNamesForType(type, true, false)).filter((name) -> isDeclaredByBoot(beans, name));
	}

	/**
	 * Whether Spring Boot declares the bean. The type is not enough to tell, since an
	 * application can declare servers and services of the same types.
	 */
	private static boolean isDeclaredByBoot(ConfigurableListableBeanFactory beans, String name) {
		String owner = beans.containsBeanDefinition(name) ? beans.getBeanDefinition(name).getFactoryBeanName() : null;
		Class<?> configuration = (owner != null) ? beans.getType(owner, false) : null;
		return configuration != null && configuration.getName().startsWith(GrpcServerProperties.class.getPackageName());
	}

	private static void requireConsent(String toggle, ConfigurableListableBeanFactory beans,
			ConfigurableEnvironment environment) {
		requireNotDisabled(PREFIX + ".enabled", environment);
		requireNotDisabled(toggle, environment);
		if (!isRequested(beans, environment)) {
			throw failure(beans);
		}
	}

	/**
	 * Fails if the property is {@code false} in an application that was processed ahead
	 * of time. In such an application, a runtime setting can no longer remove the server.
	 */
	private static void requireNotDisabled(String property, ConfigurableEnvironment environment) {
		if (AotDetector.useGeneratedArtifacts() && !environment.getProperty(property, Boolean.class, true)) {
			throw new InvalidPropertiesException(
					"Spring Boot's gRPC server would start although '" + property + "' is false.",
					"The application is processed ahead of time, so set that property during its build.");
		}
	}

	private static boolean isRequested(ListableBeanFactory beans, ConfigurableEnvironment environment) {
		return environment.getProperty(EtcdServices.EXPOSE, Boolean.class, false) || hasServerProperty(environment)
				|| BeanFactoryUtils.beanNamesForAnnotationIncludingAncestors(beans, GrpcService.class).length > 0;
	}

	private static boolean hasServerProperty(ConfigurableEnvironment environment) {
		// Look up "enabled" directly, since some sources cannot list their property
		// names.
		return environment.containsProperty(PREFIX + ".enabled") || environment.getPropertySources()
			.stream()
			.filter((source) -> !source.getName().equals(KvUnusedGrpcServerAutoConfiguration.PROPERTY_SOURCE))
			.map(ConfigurationPropertySource::from)
			.anyMatch((source) -> source != null && source
				.containsDescendantOf(ConfigurationPropertyName.of(PREFIX)) == ConfigurationPropertyState.PRESENT);
	}

	private static InvalidPropertiesException failure(ConfigurableListableBeanFactory beans) {
		List<String> services = Stream
			.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, BindableService.class))
			.filter((name) -> !isDeclaredByBoot(beans, name))
			.toList();
		return new InvalidPropertiesException(
				"Spring Boot's gRPC server, which 'kv-spring-boot-starter' brings, would publish the beans " + services
						+ " on the network, although nothing in this application asks for that server.",
				"Set '" + PREFIX + ".enabled=true' if it should serve them. Set '" + PREFIX
						+ ".enabled=false' if the application serves them in another way. "
						+ "The KV server works with both.");
	}

}
